// The fault `request-errors`: gives the application's requests each error that a client must survive, once, and keeps
// count of those that it has met.

import {
  type ApiOutcomes,
  ERROR_STEPS,
  type Outcome,
  outcomesOf,
  type RequestFields,
  type RequestSet,
  SURVIVABLE_ERRORS,
} from '@actorlog/chaos/faults/application'
import type { JsonFields } from '@actorlog/chaos/plan'
import type { CallFate } from '@actorlog/chaos/world'
import { type Asked, altered, CallSocket, joined, responseIn } from '@actorlog/fault-effects'
import { apiKeyOf, errorCodes, errorOf } from '@actorlog/protocol'
import { forEachBatch, RecordBatch } from '@actorlog/records'
import type { ErrorsMet } from '../../checks/finding.ts'
import { sendsOnlyAtStart } from '../../facts/greetings.ts'
import type { Trial, TrialState } from '../../facts/trials.ts'
import { HARNESS_CLIENT_ID } from '../../tap/wire-tap.ts'
import type { RunnerContext } from '../runner/context.ts'
import { AbandonedMembers } from './abandoned-members.ts'
import { errorCodesIn, withPartitionError } from './error-responses.ts'
import type { Mark, Recovery } from './recovery.ts'

/** Longer than the usual timeout of a poll, and shorter than that of any request. */
const LATE_MS = 1_200
/** The retry of a request has this time to get through, so that each error is tried alone. */
const RETRY_MS = 400
/** A request that is made only now and then gets several errors in a row; more would use up a client's retries. */
const IN_A_ROW = 2
/** Some clients wait 5 s after each error. When they have not worked for so long, each further API gets only one. */
const OUTAGE_MS = 8_000
/** Once these have succeeded, they may not be made again in the whole run. */
const RARE = ['ListOffsets', 'OffsetForLeaderEpoch']
/** What most clients need to get over an error of a commit. */
const RECOVERY_MS = 1_500
/** How long a steady request is awaited, besides its longest gap. Kafka Streams commits every 30 s. */
const STEADY_MS = { min: 6_000, max: 45_000 }
/** The errors of one group take up to a minute. */
const GROUPS_MAX = 4
/** The coordinator must really forget the member, or the group would wait a session for it. */
const FORGOTTEN = ['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION']

/** What is known of one API that the application uses. */
interface UsedApi {
  readonly row: ApiOutcomes
  /** Each further group of an application has its own code, and so gets the errors of a group anew. */
  readonly group: string | undefined
  /** The outcomes that Kafka could have given to one of its requests, each with the time of the last such request. */
  readonly possible: Map<Outcome, number>
  readonly met: Set<string>
  /** The outcomes that are no longer owed: they were injected, or there is a reason why not. */
  readonly settled: Map<Outcome, TrialState>
  /** The errors since its last success. */
  inARow: number
  /** Its last error. */
  last?: Mark
  /** Its last request, and the time since the one before. */
  requestedAtMs: number
  gapMs: number
  gapMsMax: number
}

/** One occurrence of the fault. */
interface Sweep {
  /** By API, what it injects, and what of that is left. */
  readonly all: ReadonlyMap<ApiOutcomes, ReadonlySet<Outcome>>
  readonly left: Map<UsedApi, Set<Outcome>>
  /** It belongs to the battery, which needs each error once in the whole run. */
  readonly isOwed: boolean
  fired(where: string): void
}

type SendTest = (request: RequestFields, instance: number | undefined) => boolean

/** A fault that has begun. */
export interface BegunErrors {
  /** The requests that the application makes all the time have met all their errors. */
  isDone(): boolean
  end(): void
}

/** Stands between the tap of one application and the brokers. */
export class RequestErrors {
  /** How many errors it has injected. */
  count = 0
  readonly #context: RunnerContext
  readonly #recovery: Recovery
  readonly #instances: number
  readonly #used = new Map<string, UsedApi>()
  /** Those that were seen before the first fault. A later one may be the same consumer with a random name. */
  readonly #groups: string[] = []
  readonly #sweeps = new Set<Sweep>()
  /** The sets whose errors the battery has asked for; true once it has stopped waiting for their requests. */
  readonly #asked = new Map<RequestSet, boolean>()
  #isRefused: SendTest | undefined
  #abandoned: AbandonedMembers | undefined
  /** The first error from which the application has not recovered. */
  #outageMs: number | undefined
  /** The last request by which the application took up its partitions. */
  #joinedMs = Number.NEGATIVE_INFINITY

  constructor(context: RunnerContext, recovery: Recovery, instances: number) {
    this.#instances = instances
    this.#context = context
    this.#recovery = recovery
  }

  /** For each API that the application has used, in the order of the table. */
  get report(): readonly ErrorsMet[] {
    const all = SURVIVABLE_ERRORS.flatMap((row) =>
      [...this.#used.values()].filter((it) => it.row === row),
    )
    return all.map((used) => {
      const { row, group } = used
      const names = row.outcomes.flatMap((each) =>
        used.possible.has(each) || used.met.has(each.name) ? each.name : [],
      )
      const isMet = (name: string): boolean => used.met.has(name)
      return {
        api: row.api,
        ...(group && { group }),
        met: names.filter(isMet),
        unmet: names.filter((it) => !isMet(it)),
      }
    })
  }

  /** One for each error of each request of the sets that the battery has asked for. */
  get trials(): readonly Trial[] {
    const trials = [...this.#used.values()].flatMap(
      ({ row, group, possible, met, settled }): Trial | Trial[] => {
        const isOver = this.#asked.get(row.set)
        if (isOver !== undefined && row.api === 'Produce' && possible.size === 0) {
          const reason = 'each send is the first of an idempotent producer, which is never refused'
          const gap = 'errors of sends, since each has a new producer'
          return { step: ERROR_STEPS[row.set], name: row.api, state: 'inapplicable', reason, gap }
        }
        return (isOver === undefined ? [] : [...possible.keys()]).map((outcome): Trial => {
          const about = {
            step: ERROR_STEPS[row.set],
            name: `${row.api}${group ? ` of ${group}` : ''} gets ${outcome.name}`,
          }
          const state = settled.get(outcome)
          if (state !== undefined) return { ...about, ...state }
          if (outcome.how !== 'real' && !isOver)
            return { ...about, state: 'open', reason: 'never fired: the faults ended before that' }
          if (met.has(outcome.name)) return { ...about, state: 'done' }
          const reason =
            outcome.how === 'real'
              ? 'only a real change of an epoch causes this error'
              : 'the request came only after a later fault'
          return { ...about, state: 'inapplicable', reason }
        })
      },
    )
    if (this.#groups.length <= GROUPS_MAX || !this.#asked.has('group')) return trials
    const reason = `the application is in more than ${GROUPS_MAX} groups`
    const gap = 'each error for each group'
    return [
      ...trials,
      { step: ERROR_STEPS.group, name: 'further groups', state: 'inapplicable', reason, gap },
    ]
  }

  /**
   * How long the next error of these sets may take to come by itself: 0 if only a restart brings its request about.
   * Undefined if none is owed.
   */
  nextErrorMs(sets: readonly RequestSet[]): number | undefined {
    const isRare = ({ api }: ApiOutcomes): boolean =>
      api === 'Produce' && sendsOnlyAtStart(this.#context.history)
    const times = this.#owed(sets).map(([{ row, gapMsMax }]) =>
      this.#recurs(row) && !isRare(row) ? Math.min(STEADY_MS.max, STEADY_MS.min + gapMsMax) : 0,
    )
    return times.length === 0 ? undefined : Math.max(...times)
  }

  /** The application is started again: the new process has all its retries. */
  restarted(): void {
    for (const used of this.#used.values()) used.inARow = 0
  }

  /** The errors of requests that the application has not made since this time, in spite of a restart, are not owed. */
  excuse(sets: readonly RequestSet[], sinceMs: number): void {
    const reason = 'the request is not made again, even after a restart'
    for (const [{ possible, settled }, outcome] of this.#owed(sets))
      if ((possible.get(outcome) ?? 0) < sinceMs)
        settled.set(outcome, { state: 'inapplicable', reason })
  }

  /** The battery stops waiting for the requests of these sets. What they still owe stays open. */
  leave(sets: readonly RequestSet[]): void {
    const reason = 'never fired: the application made the request too seldom'
    for (const [{ settled }, outcome] of this.#owed(sets))
      settled.set(outcome, { state: 'open', reason })
    for (const set of sets) if (this.#asked.has(set)) this.#asked.set(set, true)
  }

  #owed(sets: readonly RequestSet[]): (readonly [UsedApi, Outcome])[] {
    return [...this.#used.values()]
      .filter(({ row }) => sets.includes(row.set) && this.#asked.has(row.set))
      .flatMap((used) => [...used.possible.keys()].map((each) => [used, each] as const))
      .filter(([{ settled }, each]) => each.how !== 'real' && !settled.has(each))
  }

  /** Must be called before the application connects. A run without the fault does not pay for it. */
  intercept(): void {
    const { history, world } = this.#context
    history.tap.intercept = (socket, instance) =>
      new CallSocket({
        socket,
        fateOf: (asked) => this.fateOf(asked, instance),
        later: (ms, event) => void world.later(ms, event),
      })
  }

  /** `isOwed`: each error is a trial of the battery, which needs it once in the whole run. */
  begin(params: JsonFields, fired: Sweep['fired'], isOwed = false): BegunErrors {
    const sweep: Sweep = { all: outcomesOf(params), left: new Map(), fired, isOwed }
    for (const used of isOwed ? this.#used.values() : [])
      for (const each of used.settled.keys()) leftOf(sweep, used).delete(each)
    for (const { set } of isOwed && params['requests'] !== undefined ? sweep.all.keys() : [])
      if (!this.#asked.has(set)) this.#asked.set(set, false)
    this.#sweeps.add(sweep)
    this.#abandoned ??= new AbandonedMembers(this.#context, this.#instances)
    return {
      isDone: () =>
        [...sweep.all.keys()].every(isSteady) &&
        ![...this.#used.values()].some((it) => isLeft(sweep, it)),
      end: () => this.#sweeps.delete(sweep),
    }
  }

  /** Answers the sends that pass the test with a retriable error, until the result is called. */
  refuseSends(isRefused: SendTest): () => void {
    this.#isRefused = isRefused
    return () => {
      this.#isRefused = undefined
    }
  }

  /** What becomes of a request. */
  fateOf(asked: Asked, instance?: () => number | undefined): CallFate | undefined {
    const name = apiKeyOf(asked.apiKey)?.name
    const row = SURVIVABLE_ERRORS.find(({ api }) => api === name)
    if (row === undefined || !asked.isAnswered || asked.clientId?.() === HARNESS_CLIENT_ID)
      return undefined
    // It is undefined in a version that no broker serves.
    const request = asked.body() as RequestFields | undefined
    if (request === undefined) return undefined
    if (row.api === 'Produce' && this.#isRefused?.(request, instance?.()))
      return { type: 'refuse', errorCode: errorCodes.NOT_ENOUGH_REPLICAS }
    const used = this.#requested(row, this.#furtherGroup(row, request))
    if (row.api === 'JoinGroup' && request.memberId === '' && this.#sweeps.size > 0)
      this.#abandoned?.replaced(request.groupId ?? '', instance?.())
    const member = this.#context.history.members.get(request.memberId ?? '')
    const fields = { ...request, isClassic: member?.groupType === 'classic' }
    const outcomes = row.outcomes.filter((each) => each.applies(fields, asked.apiVersion))
    const isSpared = beginsSequence(request)
    for (const each of isSpared ? [] : outcomes) used.possible.set(each, used.requestedAtMs)
    const [outcome, sweep] = (isSpared ? undefined : this.#next(used, outcomes)) ?? []
    if (outcome === undefined || sweep === undefined || outcome.how === 'executed')
      return { type: 'reframe', change: (frame) => this.#responded(used, outcomes, asked, frame) }
    this.#injected(used, outcome, sweep)
    if (outcome.how === 'lost') return { type: 'disconnect', when: 'instead' }
    if (outcome.error === undefined)
      // A send can be overtaken only before it is stored.
      return row.api === 'Produce'
        ? { type: 'delay', requestMs: LATE_MS, responseMs: 0 }
        : { type: 'delay', requestMs: 0, responseMs: LATE_MS }
    if (FORGOTTEN.includes(outcome.error)) this.#abandoned?.forgotten(request.memberId ?? '')
    return { type: 'refuse', errorCode: errorCodes[outcome.error] }
  }

  /** Undefined for the first group, and for those that share its errors. */
  #furtherGroup({ set }: ApiOutcomes, { groupId, groups }: RequestFields): string | undefined {
    const group = groupId ?? groups?.[0]?.groupId
    if (!group || (set !== 'group' && set !== 'join')) return undefined
    const isNew = this.#abandoned === undefined && !this.#groups.includes(group)
    if (isNew && this.#groups.length <= GROUPS_MAX) this.#groups.push(group)
    return this.#groups.slice(1, GROUPS_MAX).find((each) => each === group)
  }

  #requested(row: ApiOutcomes, group: string | undefined): UsedApi {
    const { nowMs } = this.#context.world
    if (this.#outageMs !== undefined && this.#recovery.isComplete) this.#outageMs = undefined
    if (row.set === 'join' && row.api !== 'FindCoordinator') this.#joinedMs = nowMs
    const key = `${row.api} ${group ?? ''}`
    const first = { row, group, inARow: 0, requestedAtMs: nowMs, gapMs: 0, gapMsMax: 0 }
    const used = this.#used.get(key) ?? {
      ...first,
      possible: new Map(),
      met: new Set(),
      settled: new Map(),
    }
    this.#used.set(key, used)
    used.gapMs = nowMs - used.requestedAtMs
    used.gapMsMax = Math.max(used.gapMsMax, used.gapMs)
    used.requestedAtMs = nowMs
    return used
  }

  /** A fetch may wait for records, so an error that replaces a response is chosen when that leaves. */
  #responded(
    used: UsedApi,
    outcomes: readonly Outcome[],
    asked: Asked,
    frame: Uint8Array,
  ): Uint8Array {
    const response = responseIn(asked, frame)
    const codes = errorCodesIn(response)
    for (const code of codes) used.met.add(errorOf(code).name)
    if (codes.length > 0) return frame
    const [outcome, sweep] = this.#next(used, outcomes) ?? []
    const error = outcome?.how === 'executed' ? outcome.error : undefined
    const failed = error && withPartitionError(response, errorCodes[error])
    if (outcome === undefined || sweep === undefined || failed === undefined) {
      used.inARow = 0
      return frame
    }
    this.#injected(used, outcome, sweep)
    return joined(altered(asked, frame, () => failed))
  }

  #next(used: UsedApi, outcomes: readonly Outcome[]): readonly [Outcome, Sweep] | undefined {
    for (const sweep of this.#sweeps) {
      const outcome = outcomes.find((each) => leftOf(sweep, used).has(each))
      if (outcome !== undefined) return this.#isDue(used) ? [outcome, sweep] : undefined
    }
    return undefined
  }

  /** `actorlog/actors` names the partitions of a transaction only when it takes one of its own over. */
  #recurs(row: ApiOutcomes): boolean {
    const { hasWritten } = this.#context.history.library
    return isSteady(row) && !(hasWritten && row.api === 'AddPartitionsToTxn')
  }

  #isDue(used: UsedApi): boolean {
    const { row, inARow, last } = used
    const { nowMs } = this.#context.world
    const sinceMs = nowMs - (last?.atMs ?? Number.NEGATIVE_INFINITY)
    const outageMs = nowMs - (this.#outageMs ?? nowMs)
    if (RARE.includes(row.api)) return true
    if (!this.#recurs(row)) return inARow < IN_A_ROW && (outageMs < OUTAGE_MS || sinceMs > outageMs)
    // Commits and heartbeats are seconds apart, so a retry is used too: it shows that the client has not stopped.
    // After a join it is no retry, and a further join would cure a consumer that an error of this one has stopped.
    const isRetry = inARow > 0 && sinceMs < RECOVERY_MS && this.#joinedMs < (last?.atMs ?? 0)
    if (row.set === 'group' && isRetry) return inARow <= IN_A_ROW
    // Many clients join their group again after any of these errors, and then need no success before the next one.
    const isOver = inARow === 0 || this.#joinedMs > (last?.atMs ?? 0)
    if (row.set === 'group')
      return isOver && this.#recovery.isComplete && !this.#yieldsToHeartbeat(used)
    if (last === undefined) return true
    if (inARow > 0 || sinceMs < RETRY_MS) return false
    return !row.api.endsWith('Fetch') || this.#recovery.hasFetchedSince(last)
  }

  #injected(used: UsedApi, outcome: Outcome, sweep: Sweep): void {
    const { api } = used.row
    for (const each of this.#sweeps)
      if (each === sweep || each.isOwed) leftOf(each, used).delete(outcome)
    used.settled.set(outcome, { state: 'done' })
    this.count += 1
    used.met.add(outcome.name)
    used.inARow += 1
    used.last = this.#recovery.disturbed()
    this.#outageMs ??= used.last.atMs
    const forMs = outcome.how === 'late' ? LATE_MS : 0
    const text = `request-errors: ${api}${used.group ? ` of ${used.group}` : ''} got ${outcome.how === 'late' ? 'a ' : ''}${outcome.name}`
    this.#context.note({ type: 'fault', kind: 'request-errors', api, forMs, text })
    sweep.fired(api)
  }

  /** An application that commits all the time would otherwise never have recovered when its heartbeat comes. */
  #yieldsToHeartbeat({ row, group, gapMs }: UsedApi): boolean {
    const beat = [...this.#used.values()].find(
      (each) => each.row.api.endsWith('Heartbeat') && each.group === group,
    )
    if (beat === undefined || beat.row === row || gapMs >= beat.gapMs) return false
    const isNear = beat.requestedAtMs + beat.gapMs - this.#context.world.nowMs < RECOVERY_MS
    return isNear && [...this.#sweeps].some((sweep) => isLeft(sweep, beat))
  }
}

function leftOf({ all, left }: Sweep, used: UsedApi): Set<Outcome> {
  const own = left.get(used) ?? new Set(all.get(used.row))
  left.set(used, own)
  return own
}

function isLeft(sweep: Sweep, used: UsedApi): boolean {
  return [...used.possible.keys()].some((each) => leftOf(sweep, used).has(each))
}

/**
 * A broker takes any sequence number of a producer that it does not know. If the first batch is refused and the second
 * is not, no client can deliver the first (KAFKA-14359).
 */
function beginsSequence({ topicData = [] }: RequestFields): boolean {
  let isFirst = false
  for (const { records } of topicData.flatMap(({ partitionData }) => partitionData))
    if (records)
      forEachBatch(records, 0, records.length, (at) => {
        // Sequences also begin anew with each transaction, and mean nothing without a producer id.
        const isPlain =
          RecordBatch.producerId(records, at) >= 0 && !RecordBatch.isTransactional(records, at)
        isFirst ||= isPlain && RecordBatch.baseSequence(records, at) === 0
      })
  return isFirst
}

function isSteady({ set }: ApiOutcomes): boolean {
  return set === 'records' || set === 'group'
}
