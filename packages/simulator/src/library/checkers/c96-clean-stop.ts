// C96: a clean stop, and the rebalance that it causes, repeat no handler. Only a fault or a killed process may.
import type { FaultSpan } from '@actorlog/simulator-checkers/checkers'
import type { LibraryChecker, Violation } from '../library-workload.ts'

export const cleanStop: LibraryChecker = {
  id: 'C96',
  name: 'clean-stop',
  promise: 'a clean stop or a rebalance lets running handlers commit, so none runs again',
}

/** After a fault, a member may have lost its session and its requests without knowing it yet. */
const AFTERMATH_US = 15_000_000
const TIMED_OUT = 'the coordinator has aborted the transaction'
/** After any failure of a processor's key, its uncommitted records run again. */
const KEY_HELD =
  /The state of the processor '.*' was stored with version \d+, and this code has version/

/** The beginning of a handler that does not throw. */
export interface HandlerRun {
  /** The same for each run for one message or record. */
  readonly name: string
  /** Of a processor whose state has versions. */
  readonly key?: string | undefined
  readonly process: number
  readonly atUs: number
}

/** What has become of a process. */
export interface ProcessLife {
  /** What its system has reported as `actorFailed`, or has warned of during its stop. */
  readonly failures: { readonly atUs: number; readonly message: string }[]
  endedAtUs?: number
  /** It ended after `close` had resolved. */
  isClean?: boolean
}

/** The runs of one workload's handlers, in order, and what may explain a second one. */
export interface StopEvidence {
  readonly runs: readonly HandlerRun[]
  readonly lives: ReadonlyMap<number, ProcessLife>
  readonly faultSpans: readonly FaultSpan[]
  /** From here on, no fault has any effect left. */
  readonly healthyAtUs: number
  /** Brokers forget a producer within seconds, and refuse its next transaction. */
  readonly expiresProducers: boolean
  /** The quota is so low that it can hold up a partition's first transactions for longer than their timeout. */
  readonly isThrottled: boolean
}

/** The first violation; one without an excuse, if there is any. */
export function checkStops(evidence: StopEvidence): readonly Violation[] {
  const last = new Map<string, HandlerRun>()
  const found = evidence.runs.flatMap((run) => {
    const before = last.get(run.name)
    last.set(run.name, run)
    return before === undefined ? [] : repeated(before, run, evidence)
  })
  return [found.find(({ excuse }) => excuse === undefined) ?? found[0] ?? []].flat()
}

function repeated(first: HandlerRun, again: HandlerRun, evidence: StopEvidence): Violation[] {
  const { endedAtUs = again.atUs, isClean, failures = [] } = evidence.lives.get(first.process) ?? {}
  const untilUs = Math.min(endedAtUs, again.atUs)
  const isKilled = endedAtUs < again.atUs && isClean !== true
  if (isKilled || isDisturbed(first.atUs, untilUs, evidence)) return []
  const cause = endedAtUs < again.atUs ? 'stopped cleanly' : 'went on'
  const failure = failures.find(({ atUs }) => first.atUs <= atUs && atUs <= again.atUs)
  const reported = failure === undefined ? '' : `; it reported: ${failure.message}`
  const sentence = `the handler of ${first.name} ran in client-${first.process}, which ${cause}, and again in client-${again.process}${reported}`
  const isHeld = failures.some(
    ({ atUs, message }) =>
      first.atUs <= atUs &&
      atUs <= again.atUs &&
      KEY_HELD.test(message) &&
      message.includes(`the key "${first.key}"`),
  )
  const excuse =
    isHeld && first.process === again.process
      ? 'a key that failed for a state of newer code'
      : failure && excuseOf(failure.message, evidence)
  return [{ checker: cleanStop, sentence, atUs: again.atUs, excuse }]
}

function excuseOf(failure: string, evidence: StopEvidence): string | undefined {
  if (evidence.expiresProducers) return 'a transaction whose producer had expired'
  const isTimedOut = evidence.isThrottled && failure.includes(TIMED_OUT)
  return isTimedOut ? 'a transaction that a quota held up beyond its timeout' : undefined
}

function isDisturbed(
  fromUs: number,
  untilUs: number,
  { faultSpans, healthyAtUs }: StopEvidence,
): boolean {
  if (fromUs >= healthyAtUs) return false
  // A fault that acts once, such as a pause, has no known end.
  return faultSpans.some(
    (span) => span.fromUs <= untilUs && fromUs < (span.untilUs ?? healthyAtUs) + AFTERMATH_US,
  )
}
