// Bugs of client libraries, which a finding names as such; and the findings that the user has accepted.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { type Disturbance, disturbancesOf } from '../facts/exposure.ts'
import { retriedSends } from '../facts/retries.ts'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { partitionName, type Step } from '../tap/events.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import type { Explanation } from './explain-output.ts'
import type { ApplicationFinding } from './finding.ts'

interface KnownBug {
  readonly name: string
  /** In the id of a client, or in the name that it gives its software. */
  readonly library: RegExp
  readonly checks: readonly string[]
  /** The failure in a step of the story. */
  readonly cause: { readonly api: string; readonly errors: readonly string[] }
  /** For a cause that an application's own mistake has too: whether the requests at that time show the bug. */
  isShown?(history: ApplicationHistory, atMs: number): boolean
  readonly remedy: string
}

/** The requests that one call of a producer makes to several brokers arrive within this time. */
const TOGETHER_MS = 500
/** The first transaction after a broker was down begins within this time, also if its group waits for a member. */
const NEXT_TRANSACTION_MS = 60_000
const NO_COORDINATOR = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE']

export const KNOWN_BUGS: readonly KnownBug[] = [
  {
    name: 'librdkafka-offset-fetch',
    library: /rdkafka|confluent-kafka/,
    checks: ['consumer-stalled'],
    cause: { api: 'OffsetFetch', errors: NO_COORDINATOR },
    remedy:
      'librdkafka stops a consumer for good when OffsetFetch finds no coordinator (confluentinc/librdkafka#5586); its poll returns that error once, so exit there',
  },
  {
    name: 'librdkafka-lost-coordinator',
    library: /rdkafka|confluent-kafka/,
    checks: ['consumer-stalled'],
    cause: { api: 'TxnOffsetCommit', errors: ['NOT_SENT'] },
    isShown: isAfterBrokerLoss,
    remedy:
      "librdkafka's send_offsets_to_transaction hangs when the broker that coordinated the group has left the cluster (confluentinc/librdkafka#5511); let a liveness probe restart a process that makes no progress",
  },
  {
    name: 'aiokafka-offset-fetch',
    library: /^aiokafka/,
    checks: ['output-duplicated', 'output-missing', 'position-rewound', 'commit-regressed'],
    cause: { api: 'OffsetFetch', errors: [...NO_COORDINATOR, 'COORDINATOR_LOAD_IN_PROGRESS'] },
    remedy:
      'aiokafka takes an error of OffsetFetch for a group without offsets, and starts where auto_offset_reset says; set that to "none" once the group has committed, and exit at the error',
  },
  {
    name: 'kafkajs-moved-leader',
    library: /^kafkajs/,
    checks: ['output-missing', 'request-lost', 'send-abandoned'],
    cause: { api: 'Produce', errors: ['NOT_LEADER_OR_FOLLOWER'] },
    isShown: isMovedToAnswered,
    remedy:
      'kafkajs reports success without repeating a refused batch, if its new leader has acknowledged another batch of the same send; pass each send the records of one partition only',
  },
]

/** Whether a broker had just been down, and no error was injected that the application may have mishandled. */
function isAfterBrokerLoss(history: ApplicationHistory, atMs: number): boolean {
  const all = disturbancesOf(history)
  const isLoss = ({ kind, fromMs, toMs }: Disturbance): boolean =>
    /^(kill|stop|isolate)/.test(kind) &&
    fromMs <= atMs + TOGETHER_MS &&
    atMs <= toMs + NEXT_TRANSACTION_MS
  const isError = ({ event, fromMs }: Disturbance): boolean =>
    fromMs >= atMs - TOGETHER_MS && event.type === 'fault' && event.api === 'AddOffsetsToTxn'
  return all.some(isLoss) && !all.some(isError)
}

/** Whether a producer that retries has given up the batch refused at this time, whose new leader had taken another. */
function isMovedToAnswered(history: ApplicationHistory, atMs: number): boolean {
  const { events, sends } = history
  const retried = retriedSends(history)
  const isMoved = (failed: Send): boolean => {
    const election = events
      .filter((it) => it.type === 'leader')
      .findLast(
        (it) => it.atMs <= atMs + TOGETHER_MS && partitionName(it) === partitionName(failed),
      )
    return sends.all.some(
      (it) =>
        it.instance === failed.instance &&
        it.broker === election?.leader &&
        Math.abs(it.atMs - failed.atMs) <= TOGETHER_MS &&
        isAcknowledged(it),
    )
  }
  return (
    retried.some(({ attempts }) => attempts.length > 1) &&
    retried.some(
      ({ first: { send }, attempts }) =>
        attempts.length === 1 && send.result?.atMs === atMs && isMoved(send),
    )
  )
}

/** The known bug of the application's client that explains a finding of this check with these steps. */
export function knownBugOf(
  history: ApplicationHistory,
  check: string,
  steps: readonly Step[],
): KnownBug | undefined {
  return KNOWN_BUGS.find(({ library, checks, cause, isShown }) => {
    const step = steps.findLast(
      ({ failure }) => failure?.api === cause.api && cause.errors.includes(failure.error),
    )
    return (
      step !== undefined &&
      checks.includes(check) &&
      [...history.tap.clients].some((each) => library.test(each)) &&
      isShown?.(history, step.atMs) !== false
    )
  })
}

/** With a cause of its own if a known bug explains it, so that accepting that bug accepts no other record. */
export function withLibraryCause(
  { history }: ApplicationEvidence,
  check: string,
  told: Explanation,
): Explanation {
  return knownBugOf(history, check, told.story) ? { ...told, cause: 'library' } : told
}

/** The finding with the library's bug, if it is a known one; as a note, if the user has accepted it. */
export function attributed<Finding extends Omit<ApplicationFinding, 'summary'>>(
  evidence: ApplicationEvidence,
  finding: Finding,
): Finding {
  const { check, story, severity } = finding
  const { history, plan } = evidence
  const bug = knownBugOf(history, check, story)
  const isAccepted =
    severity === 'violation' && plan.accept?.some((name) => name === check || name === bug?.name)
  return {
    ...finding,
    ...(bug && { blame: 'library', knownBug: bug.name, remedy: bug.remedy }),
    ...(isAccepted && { severity: 'note', isAccepted: true }),
  }
}
