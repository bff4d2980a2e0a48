// The time before the faults, which decides whether the application can be judged at all.

import type { Plan } from '@actorlog/chaos/plan'
import { inputsWithoutOutput, ledgerOf } from '../../checks/ledger/ledger.ts'
import { awaitsRequests, whyUnconnected, whyUnjudgeable } from '../../checks/unjudgeable.ts'
import { servesOnly } from '../../facts/accepted.ts'
import { fedCount, outputTopics } from '../../facts/backlog.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { feedsOf } from '../../facts/feed.ts'
import { fitted, lacksWriters, needsFit } from '../../facts/fit.ts'
import { finalTopics, ownTopics } from '../../facts/infer.ts'
import { jobWaitMs } from '../../facts/job-interval.ts'
import { isAtFirstBatch } from '../../facts/progress.ts'
import type { FoundStores } from '../../facts/run-plan.ts'
import { heldInputs } from '../../roles/library-work.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Watcher } from './watcher.ts'

/** How a command says that the application has not created its table, or its file, yet. */
export const NO_TABLE: RegExp =
  /no such table|\b(relation|table|database) \S+ (does not|doesn't) exist|unknown database|unable to open|^(?!.*socket).*no such file/i

const LOOK_MS = 500
/** Without any change for so long: a batch may be waiting for more input; and nothing more is going to come. */
const QUIET_MS = { batch: 4_000, end: 8_000 }
/** Requests never stop, so this is all the time that their output has. */
const REQUESTS_MS = { min: 1_500, max: 12_000 }
/** Of the time for a start: after so much with an open port and no sign of Kafka, it is waiting for requests. */
const LISTENING_SHARE = 0.2
/** A client may complain of one address, and go on to the next. */
const COMPLAINT_MS = 3_000

/** Resolves to the reasons why no traffic is going to come, or to undefined once the signal has aborted. */
export async function whyNoTraffic(
  { context, instances, requests, policy }: ApplicationRunner,
  startMs: number,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  const { history, waits } = context
  const lasted = { complaint: 0, listening: 0 }
  while (await waits.sleep(LOOK_MS, signal)) {
    const isIdle = history.topics.length + history.groups.size === 0 && !history.isJoining
    const port =
      isIdle && !requests.isUsed ? instances.running[0]?.process.listensAt?.() : undefined
    const unconnected = whyUnconnected(history, policy)
    lasted.complaint = unconnected ? lasted.complaint + LOOK_MS : 0
    lasted.listening = port ? lasted.listening + LOOK_MS : 0
    if (lasted.complaint >= COMPLAINT_MS) return unconnected
    if (port && lasted.listening >= LISTENING_SHARE * startMs) return awaitsRequests(port, policy)
  }
  return undefined
}

/** The plan with what the application has shown, and why that cannot be judged, if so. */
export interface Shown {
  readonly plan: Plan
  readonly unjudgeable: readonly string[] | undefined
  readonly found?: FoundStores | undefined
}

/** Whether an application has yet to get to the records that another one, or a request, has made for it. */
function isStarting({ history, logs, plan }: ApplicationEvidence): boolean {
  const isIdle =
    plan.applications !== undefined && history.topics.length === 0 && !servesOnly(history)
  const isUnread = history.reads.some((it) => it.fetchedEnd === 0 && logs.of(it)?.records[0])
  const { fetched, commits } = history.counts
  // A busy machine may take long over the first records that requests have made.
  const isAtFirstRecords = feedsOf(plan).length === 0 && fetched > 0 && commits === 0
  return isIdle || isAtFirstRecords || history.isJoining || (fetched === 0 && isUnread)
}

/** Whether output may yet come of the first batch, or of the inputs that `actorlog/actors` holds. */
function hasWorkInHand(evidence: ApplicationEvidence): boolean {
  return isAtFirstBatch(evidence) || heldInputs(evidence).length > 0
}

/** After the first input: waits until its output can be followed, or until nothing more comes. */
export async function awaitOutput(
  runner: ApplicationRunner,
  watcher: Watcher,
  given: Plan,
  startMs: number,
): Promise<Shown> {
  const { context, applications, feeds } = runner
  const { history, waits, world } = context
  const isFed = feedsOf(given).length > 0
  const withinMs = Math.max(
    jobWaitMs(given),
    ...(given.expect ?? []).map(({ within = 0 }) => within),
  )
  const beginMs = world.nowMs
  let shown: Shown = { plan: given, unjudgeable: undefined }
  let [state, changedMs, hasBurst] = ['', beginMs, false]
  do {
    const lookMs = world.nowMs
    const seen = await watcher.wholes(given).catch((error: unknown) => {
      const why = error instanceof Error ? error.message : String(error)
      shown = { ...shown, unjudgeable: [`the topics could not be read before the faults: ${why}`] }
    })
    const [first] = seen ?? []
    if (!seen || !first) continue
    const evidence = needsFit(given) ? { ...first, plan: fitted(first, seen) } : first
    const writers = seen.filter((_, at) =>
      given.stores?.some(({ writer }) => writer === applications.runners[at]?.name),
    )
    // One that sends without any input may be the relay of an outbox.
    const relays = seen.filter(({ history }) => !history.reads[0] && !history.http.accepted[0])
    const senders = writers[0] ? new Set([...writers, ...relays]) : []
    const finals = [...senders].flatMap((each) => [...finalTopics(each), ...ownTopics(each)])
    const { plan, logs } = evidence
    // The way of a record through several applications is known only at the end.
    const isAsked = !plan.applications || plan.stores !== undefined || servesOnly(history)
    shown = { plan, unjudgeable: isAsked ? whyUnjudgeable(evidence) : undefined }
    if (logs.all.some(({ problem }) => problem !== undefined && !NO_TABLE.test(problem))) break
    // What must reach a store depends on its writer, which shows only in a store that grows.
    const hasRows = (name: string): boolean => logs.ofTopic(name).some(({ records }) => records[0])
    if (lacksWriters(given) && given.stores?.every(({ name }) => hasRows(name)))
      return { plan: given, unjudgeable: undefined }
    const hops = ledgerOf(evidence).records
    // Records that are fetched again and again are no change.
    const [fed, { fetched, commits }] = [fedCount(evidence), history.counts]
    const outputs = logs.all.filter(
      ({ topic }) => !feeds.topics.includes(topic) && !history.library.owns(topic),
    )
    const now = `${outputs.map(({ records }) => records.length).filter(Boolean)} ${[fetched, commits].map((it) => Math.min(it, fed))}`
    const isUnread = fetched === 0 && history.reads.length > 0
    if (isFed && (now !== state || isUnread)) [state, changedMs] = [now, world.nowMs]
    if (shown.unjudgeable && seen.some(isStarting)) changedMs = world.nowMs
    const isInTime = world.nowMs < beginMs + given.healing.withinMs
    if (shown.unjudgeable && isInTime && seen.some(hasWorkInHand)) changedMs = world.nowMs
    // A look may take seconds, and has not seen the outputs that have come during it.
    const quietMs = Math.max(0, lookMs - changedMs)
    // A record that follows its row may come from an outbox, and take longer.
    const isWhole =
      !plan.stores ||
      (hops.every((hop) => !isFed || inputsWithoutOutput(hop).length === 0) &&
        (finals.length > 0 || writers.length === 0) &&
        finals.every((topic) => outputTopics(plan).includes(topic)))
    const fedMs = finals.length > 0 ? QUIET_MS.end : QUIET_MS.batch
    const isOfRecords = isFed || (writers[0] && !writers.includes(first))
    const restMs = isOfRecords ? fedMs : REQUESTS_MS.max
    const isEarly = !isFed && quietMs < REQUESTS_MS.min
    if (!shown.unjudgeable && !isEarly && (isWhole || quietMs >= Math.max(restMs, withinMs))) break
    if (quietMs >= Math.max(withinMs, isFed ? QUIET_MS.end : REQUESTS_MS.max)) break
    const isSilent = outputs.every(({ records }) => records.length === 0)
    if (!isFed || !isSilent || hasBurst || quietMs < QUIET_MS.batch) continue
    hasBurst = true
    feeds.burst('backlog')
  } while (
    applications.exit === undefined &&
    world.nowMs < beginMs + Math.max(startMs, given.healing.withinMs) + withinMs &&
    (await waits.sleep(LOOK_MS))
  )
  return shown
}
