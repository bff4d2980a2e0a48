// The timing of a cluster, and the settings that each timing stands for. What no setting of Kafka's can express is
// decided where it happens: search for `timing ===`.
import { BROKER_KEYS } from './broker-keys.ts'
import { OWN_DEFAULTS } from './values-in-use.ts'

/**
 * How long the brokers let clients wait. 'fast' removes the waits that a broker can remove. 'kafka' gives up the
 * shortcuts that 'default' takes, so that a client meets Apache Kafka's waits.
 */
export type Timing = 'default' | 'fast' | 'kafka'

export const TIMINGS: readonly Timing[] = ['fast', 'kafka', 'default']

/** For what a test waits for. An idle cluster pays for each check. */
const FAST_CHECK_MS = 250
/** For what expires after minutes at the earliest. */
const FAST_EXPIRY_CHECK_MS = 5_000

/**
 * Members that a test starts together send their JoinGroup requests a few milliseconds apart. Without this wait, the
 * first may complete a rebalance alone, and it learns of the others only at its heartbeat, 3 s later.
 */
const FAST_INITIAL_REBALANCE_MS = 5

const NEWER_GROUPS = ['consumer', 'share', 'streams'] as const

const FAST: Readonly<Record<string, number>> = {
  ...Object.fromEntries(NEWER_GROUPS.map((type) => [`group.${type}.assignment.interval.ms`, 0])),
  'group.initial.rebalance.delay.ms': FAST_INITIAL_REBALANCE_MS,
  'group.streams.initial.rebalance.delay.ms': 0,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': FAST_CHECK_MS,
  'transaction.remove.expired.transaction.cleanup.interval.ms': FAST_EXPIRY_CHECK_MS,
}

/**
 * Only for a user who gives `offsets.retention.minutes`. The check also deletes each empty group without offsets, which
 * a test may be about to describe or delete.
 */
const FAST_OFFSET_EXPIRY = { 'offsets.retention.check.interval.ms': FAST_EXPIRY_CHECK_MS }

/**
 * Stands in for TCP, which sends a follower's Fetch again after a link was cut. Here that Fetch is lost, and with
 * Kafka's 30 s, replication would resume much later than Kafka's does.
 */
const RETRANSMISSION = 'replica.socket.timeout.ms'

/** The settings whose default is shorter here than in Kafka. */
const SHORTENED: readonly string[] = [
  'group.initial.rebalance.delay.ms',
  ...Object.entries(OWN_DEFAULTS).flatMap(([name, value]) =>
    name !== RETRANSMISSION && value < Number(BROKER_KEYS.mustGet(name).default) ? name : [],
  ),
]

/** The settings of a timing. Those in `given` are the user's, and the caller puts them on top. */
export function timingProperties(
  timing: Timing,
  given: Readonly<Record<string, string>>,
): Record<string, string> {
  switch (timing) {
    case 'default':
      return {}
    case 'fast': {
      const all = { ...FAST, ...('offsets.retention.minutes' in given && FAST_OFFSET_EXPIRY) }
      return Object.fromEntries(
        Object.entries(all).map(([name, ms]) => [name, String(atLeastMinimum(name, ms, given))]),
      )
    }
    case 'kafka':
      return Object.fromEntries(
        SHORTENED.map((name) => [name, String(BROKER_KEYS.mustGet(name).default)]),
      )
  }
}

/** A user who gives `group.consumer.min.assignment.interval.ms` wants no shorter interval. */
function atLeastMinimum(name: string, ms: number, given: Readonly<Record<string, string>>): number {
  const minimumName = name.replace(/^group\.\w+\./, '$&min.')
  return minimumName === name ? ms : Math.max(ms, Number(given[minimumName] ?? ms))
}
