// Parameters, faults and times that several workloads share.
import type { ParamRange } from '@actorlog/chaos/faults'
import type { AimedFault, LibraryStage } from '../library-workload.ts'

export const TRANSACTIONS_TOPIC = '__transaction_state'

export const FLAG: ParamRange = { type: 'flag', mild: false }
export const PARTITIONS: ParamRange = { type: 'number', min: 1, max: 3, mild: 1 }
export const PROCESSES: ParamRange = { type: 'number', min: 1, max: 3, mild: 1 }
export const RATE: ParamRange = { type: 'number', min: 3, max: 10, mild: 5 }

/** One of these values; the first is the mildest. A value listed twice is drawn twice as often. */
export function choice(mild: string, ...others: readonly string[]): ParamRange {
  return { type: 'choice', of: [mild, ...others], mild }
}

/** The longest outage, by the parameter `outage`. */
export const OUTAGE_MS_MAX: Readonly<Record<string, number>> = { short: 20_000, long: 600_000 }

export const KILLED_PROCESS: AimedFault = {
  kind: 'U01',
  target: { client: 'any' },
  params: { downMs: 1_000 },
}

/** For longer than the session of a group's member. */
export const PAUSED_PROCESS: AimedFault = {
  kind: 'U02',
  target: { client: 'any' },
  params: { ms: 8_000 },
}

export function lostAnswers(api: string): AimedFault {
  return { kind: 'K03', target: { calls: { api, rate: 0.3 } }, params: {} }
}

/** The leader of the topic's first partition is cut off from its peers, and still answers clients. */
export function deposedLeader(topic: string): AimedFault {
  return { kind: 'L02', target: { leaderOf: [topic, 0] }, params: { from: 'peers' } }
}

/** The same for the broker that clients ask for metadata first: it also hides that there is a new leader. */
export const DEPOSED_FIRST_BROKER: AimedFault = {
  kind: 'N01',
  target: { links: { from: { broker: 1 }, to: { all: 'brokers' } } },
  params: {},
}

const CYCLE_SECONDS = 9
const SILENT_SECONDS = 4

const EXPIRY_MS = 86_400_000

/** After this time without a write, brokers forget a producer. */
export function expiryMsOf({ properties }: LibraryStage): number {
  return Number(properties['producer.id.expiration.ms'] ?? EXPIRY_MS)
}

/** Where brokers expire producers soon, writers fall silent for long enough now and then. */
export function isSilent(stage: LibraryStage, ordinal: number, rate: number): boolean {
  if (expiryMsOf(stage) >= SILENT_SECONDS * 1000) return false
  return (ordinal / rate) % CYCLE_SECONDS >= CYCLE_SECONDS - SILENT_SECONDS
}
