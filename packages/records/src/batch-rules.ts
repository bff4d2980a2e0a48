// The rules for validating a batch, from the topic's settings, the request's version and the clock.

/** The largest batch that brokers can pass to each other, whatever `max.message.bytes` allows. */
export const BATCH_BYTES_MAX: number = 128 * 1024 * 1024

/** Rules for the batches of one topic, created once per turn of the actor. */
export interface BatchRules {
  /** Wall clock, milliseconds. */
  readonly timestamp: number
  readonly maxMessageBytes: number
  /** A batch must fit one segment. */
  readonly segmentBytes: number
  /** `cleanup.policy` has compact: every record needs a key. */
  readonly compacted: boolean
  /** The topic uses the append time, so the client's timestamps are ignored. */
  readonly logAppendTime: boolean
  readonly timestampBeforeMaxMs: number
  readonly timestampAfterMaxMs: number
  /** True for Produce v7 and later: older clients do not support zstd. */
  readonly zstdAllowed: boolean
  /** Coordinators and the controller write control records; clients may not. */
  readonly fromClient: boolean
  /** Check all records, whatever the topic's rules: offsets, sizes, headers. */
  readonly thorough: boolean
  /** Limit for the decompressed size of a batch. */
  readonly inflatedBytesMax?: number
  /** `max.decompressed.message.bytes`: the limit for each record of a compressed batch, without its size prefix. */
  readonly inflatedRecordBytesMax?: number
}

/** Whether a rule needs the records themselves. */
export function needsRecords(rules: BatchRules): boolean {
  if (rules.thorough || rules.compacted) return true
  return rules.fromClient && !rules.logAppendTime && rules.timestampBeforeMaxMs < rules.timestamp
}

/** The error message for a timestamp outside the topic's window. */
export function timestampMessage(timestamp: number, rules: BatchRules): string {
  const earliest = rules.timestamp - rules.timestampBeforeMaxMs
  const latest = rules.timestamp + rules.timestampAfterMaxMs
  return `the timestamp ${timestamp} lies outside [${earliest}, ${latest}]`
}
