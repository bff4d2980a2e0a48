// How long a topic keeps a record after the record's timestamp. Pure.

/** A younger timestamp counts as the present, so that its sender need not ask for the topic's settings. */
export const RECENT_MS = 60_000

/** Infinity if a topic with these settings deletes nothing by a record's own timestamp. */
export function retentionMsOf(
  settings: Readonly<Record<string, string | null | undefined>>,
): number {
  const expires =
    settings['cleanup.policy']?.includes('delete') &&
    settings['message.timestamp.type'] !== 'LogAppendTime'
  const ms = Number(settings['retention.ms'] ?? -1)
  return expires && ms >= 0 ? ms : Number.POSITIVE_INFINITY
}

/** Whether `describeConfigs` has failed for good: the right to write does not include the right to read settings. */
export function isUndescribable({ code }: { readonly code: string }): boolean {
  return /AUTHORIZATION_FAILED$|^UNSUPPORTED_VERSION$/.test(code)
}
