// For commands and routes that change metadata and then read it: waits until the brokers show the change.

import type { Admin, CallOptions, ConfigDescription, MetadataChange } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'

const READ_BACK_MS = 5_000

interface ReadBackOptions extends Pick<CallOptions, 'signal'> {
  readonly warn: Warn
  /** The time that the command has left. The wait takes at most half of it. */
  readonly remainingMs?: number
}

/**
 * The change has been made, so a broker that does not show it in time causes a warning, and no error. After a change
 * of settings, the result has the settings of a broker that shows it, if any does.
 */
export async function readBack(
  admin: Admin,
  change: MetadataChange,
  { warn, signal, remainingMs = Infinity }: ReadBackOptions,
): Promise<readonly ConfigDescription[] | undefined> {
  const timeout = Math.max(1, Math.min(READ_BACK_MS, Math.floor(remainingMs / 2)))
  const call = { timeout, ...(signal && { signal }) }
  const { isShown, settings, lagging, failure } = await admin.awaitChange(change, call)
  signal?.throwIfAborted()
  if (lagging.length > 0) {
    const who = lagging.length === 1 ? `broker ${lagging} does` : `brokers ${lagging.join(', ')} do`
    warn(`the change was made, but ${who} not show it yet`)
  } else if (!isShown) {
    const why = failure instanceof Error ? failure.message : 'no broker has responded'
    warn(`the change was made, but could not be read back: ${why}`)
  }
  return settings
}
