// When a task steps, commits and ends. Pure: events in, effects out. `internals/engine.md` explains each state.
//
//   running ──▶ draining ──▶ drained ──▶ ending ──▶ closing ──▶ lastCommit ──▶ ended
//   any of them ──▶ failing or killed ──▶ ended
//
// A commit begins as soon as there is something to commit and none is under way. So a lone record waits for nothing,
// and under load all that is done during one commit shares the next. Only on a slow link does it wait briefly for
// running handlers, and for the next fetch of a backlog.
import { HEARTBEAT_MS_MAX } from '../program/program-options.ts'
import type { CommitEffect, CommitEvent, Failure, Offsets, Work } from './commit-events.ts'

/** `Program` explains the first two. */
export interface CommitOptions {
  readonly backlogCommitMs?: number | undefined
  readonly offsetIntervalMs?: number | undefined
  /** The task before has failed because its transactional id had expired. */
  readonly renewsId: boolean
}

type State =
  | { readonly name: 'running' | 'draining' | 'drained' | 'ending' | 'ended' }
  /** No more steps. `since`: when the wait for the commit under way began. */
  | { readonly name: 'closing' | 'lastCommit'; readonly since: number }
  | { readonly name: 'killed'; readonly failure: Failure }
  | {
      readonly name: 'failing'
      readonly failure: Failure
      readonly endsAt: number
      /** A commit with work is not known to be stored. */
      readonly hasLostWork: boolean
    }

/** The commit that is under way. */
interface Writing {
  readonly withOffsets: boolean
  /** Otherwise it only gives the group its offsets, and no handler runs again if it is lost. */
  readonly hasWork: boolean
}

/**
 * Steps run beside a commit only this much longer than it would take without them: each of its requests waits for one,
 * and it must end before its timeout.
 */
export const OVERLAP_MS = 500
/** The group's offsets cost three more round trips, so on a slow link they wait for so many commits, up to a limit. */
export const COMMITS_PER_OFFSETS = 20
export const OFFSETS_MS_MAX = 30_000
/** On a slow link, a commit waits for running handlers for this part of its own time, within these limits. */
export const LINGER = { part: 0.25, msMin: 10, msMax: 100 } as const
/** How long after a commit the state is saved to the disk, and processed records are deleted. */
export const UPKEEP_MS = 5000
/** How long a stop waits for a commit of nothing but the group's offsets, which the next owner can make too. */
export const LAST_OFFSETS_MS = 1000
/** The pause between the commits that only keep the transactional id from expiring. */
const RENEWAL_PAUSE_MS = 500
const NEVER = Number.POSITIVE_INFINITY

/** One owner's time with one partition. */
export class CommitMachine {
  readonly #options: CommitOptions
  #state: State = { name: 'running' }
  /** The task's start counts as its first steps. 'woken': running, and to be run again. */
  #steps: 'idle' | 'running' | 'woken' = 'running'
  #stepsMs = 0
  /** How long the last commit went on after the steps beside it had paused. */
  #unhinderedMs = 0
  #writing: Writing | undefined
  /** The inputs' offsets in the last commit that has begun, in the group, and at the last trim. */
  readonly #offsets: Record<'written' | 'group' | 'trimmed', Offsets> = {
    written: [],
    group: [],
    trimmed: [],
  }
  #owesOffsets = false
  /** Since when the next commit has been waiting for running handlers. */
  #lingersSince: number | undefined
  /** When the last commit began and when one last ended, and when each of the others is due. */
  readonly #at = {
    commit: -NEVER,
    committed: -NEVER,
    offsets: -NEVER,
    renewal: -NEVER,
    upkeep: NEVER,
    stop: NEVER,
  }

  constructor(options: CommitOptions) {
    this.#options = options
  }

  get state(): State['name'] {
    return this.#state.name
  }

  /** If not, the steps that are running end at once. */
  get mayStep(): boolean {
    const { name } = this.#state
    return name === 'running' || name === 'draining' || name === 'drained' || name === 'ending'
  }

  decide(event: CommitEvent, work: Work, now: number): CommitEffect[] {
    if (this.#state.name === 'ended') return []
    switch (event.type) {
      case 'started':
        this.#steps = 'idle'
        this.#offsets.written = work.offsets
        this.#owesOffsets = event.owesOffsets
        return this.#proceed(work, now)
      case 'woken':
        return this.#proceed(work, now)
      case 'offsetsPending':
        this.#owesOffsets = true
        return this.#proceed(work, now)
      case 'stepped':
        this.#stepsMs = event.tookMs
        return this.#stepped(event.hasMore, work, now)
      case 'committed':
        this.#committed(event.hasStoredReplies, work, now)
        this.#owesOffsets ||= event.owesMetadata === true
        return [{ type: 'reply', outcome: 'committed' }, ...this.#proceed(work, now)]
      case 'refused': {
        // If the partition has moved, a restart would fence its new owner. The next heartbeat finds that out.
        const endsAt = event.isFenced ? now + HEARTBEAT_MS_MAX : now
        this.#fail(event.error, endsAt, this.#writing?.hasWork === true)
        this.#writing = undefined
        const { outcome } = event
        const replies: CommitEffect[] = outcome === 'unknown' ? [{ type: 'reply', outcome }] : []
        return [...replies, ...this.#proceed(work, now)]
      }
      case 'failed':
        this.#fail(event.error, now, false)
        return this.#proceed(work, now)
      case 'stop':
        return [...this.#stop(now + event.timeoutMs), ...this.#proceed(work, now)]
      case 'end':
        return [...this.#end(now), ...this.#proceed(work, now)]
      case 'killed': {
        if (this.#state.name === 'killed') return []
        // Now, since a step or a commit that is under way may never return.
        const warning = this.#warning(work, undefined)
        this.#state = { name: 'killed', failure: { error: event.error } }
        return [...warning, ...this.#proceed(work, now)]
      }
    }
  }

  /** What the state calls for next. */
  #proceed(work: Work, now: number, yields = false): CommitEffect[] {
    const state = this.#state
    if (this.#steps !== 'idle') {
      this.#steps = 'woken'
      return []
    }
    switch (state.name) {
      case 'closing':
      case 'lastCommit':
        return this.#close(state.since, work, now)
      case 'failing':
        if (this.#writing !== undefined) return []
        if (now < state.endsAt && this.#at.stop === NEVER) return [wake(state.endsAt - now)]
        return this.#finish(this.#warning(work, state.failure), state.failure)
      case 'killed':
        return this.#writing === undefined ? this.#finish([], state.failure) : []
      default: {
        const isLate = now + this.#stepsMs > this.#at.commit + this.#overlapMs(work)
        if (this.#writing !== undefined && isLate && state.name === 'running') return []
        this.#steps = 'running'
        return [{ type: 'step', yields }]
      }
    }
  }

  #stepped(hasMore: boolean, work: Work, now: number): CommitEffect[] {
    const wasWoken = this.#steps === 'woken'
    this.#steps = 'idle'
    const { name } = this.#state
    if (this.mayStep && (now >= this.#at.stop || (name === 'ending' && !work.isRunning)))
      this.#state = { name: 'closing', since: now }
    if (!this.mayStep) return this.#proceed(work, now)
    const effects: CommitEffect[] = name === 'running' ? [] : [wake(this.#at.stop - now)]
    if (name === 'draining' && !work.isRunning) {
      this.#state = { name: 'drained' }
      effects.push({ type: 'drained' })
    }
    const isEarly = hasMore && !work.isFull && now < this.#backlogCommitAt
    // The end of the commit makes room.
    if (this.#writing !== undefined && work.isFull) return effects
    if (this.#writing === undefined && !isEarly)
      effects.push(...this.#upkeep(work, now), ...this.#commitIfDue(work, now))
    if (hasMore || wasWoken) effects.push(...this.#proceed(work, now, hasMore))
    return effects
  }

  #overlapMs({ pace }: Work): number {
    const ownMs = Math.max(pace.latencyMs, this.#unhinderedMs)
    return OVERLAP_MS + Math.min(ownMs, pace.timeoutMs / 2)
  }

  /** The end of a long commit makes room in the next, which the steps then need some time to fill. */
  get #backlogCommitAt(): number {
    const { backlogCommitMs = 0 } = this.#options
    const { commit, committed } = this.#at
    return (committed > commit + backlogCommitMs ? committed : commit) + backlogCommitMs
  }

  /** Only between commits. */
  #upkeep(work: Work, now: number): CommitEffect[] {
    const { upkeep } = this.#at
    const effects: CommitEffect[] = work.mustSave || now >= upkeep ? [{ type: 'save' }] : []
    if (now < upkeep) return upkeep === NEVER ? effects : [...effects, wake(upkeep - now)]
    this.#at.upkeep = NEVER
    // Not further than the group: a copy of the topics continues from its offsets.
    const { group, trimmed } = this.#offsets
    for (const [input, before] of group.entries())
      if (before !== undefined && before !== trimmed[input])
        effects.push({ type: 'trim', input, before })
    this.#offsets.trimmed = group
    return effects
  }

  #commitIfDue(work: Work, now: number): CommitEffect[] {
    const at = this.#at
    // Otherwise a handler that waits for longer than an unused id is kept would be run again for ever.
    const renewAt = this.#options.renewsId && work.isWaiting ? at.renewal : NEVER
    // Callers tell by the group's offsets whether a backlog shrinks.
    const withOffsets = now >= at.offsets || at.stop !== NEVER || work.hasBacklog
    const hasWork = this.#hasWork(work) || now >= renewAt
    if (hasWork || (this.#owesOffsets && withOffsets)) {
      const leftMs = this.#lingerLeftMs(work, now)
      if (leftMs > 0) return [wake(leftMs)]
      this.#lingersSince = undefined
      this.#writing = { withOffsets, hasWork }
      this.#offsets.written = work.offsets
      at.commit = now
      return [{ type: 'write', withOffsets }]
    }
    const dueAt = Math.min(renewAt, this.#owesOffsets ? at.offsets : NEVER)
    return dueAt === NEVER ? [] : [wake(dueAt - now)]
  }

  /** What ends just after a commit has begun would wait for that one, and then for its own. */
  #lingerLeftMs(work: Work, now: number): number {
    const ms = Math.min(LINGER.msMax, work.pace.usualMs * LINGER.part)
    // The steps also pause between two fetches, even if the second is prefetched.
    const expectsMore =
      work.isRunning || (this.#options.backlogCommitMs !== undefined && work.isBehind)
    if (ms < LINGER.msMin || !expectsMore || work.isFull || this.#state.name !== 'running') return 0
    this.#lingersSince ??= now
    return this.#lingersSince + ms - now
  }

  #committed(hasStoredReplies: boolean, work: Work, now: number): void {
    const [at, offsets] = [this.#at, this.#offsets]
    this.#unhinderedMs = Math.max(0, now - at.commit - this.#overlapMs(work) - this.#stepsMs)
    at.committed = now
    if (this.#writing?.withOffsets === true) {
      offsets.group = offsets.written
      // Without an offset in the group, that in the changelog could not be found in a copy of the topics.
      if (!offsets.group.includes(undefined)) at.offsets = now + this.#offsetIntervalMs(work)
    }
    this.#writing = undefined
    this.#owesOffsets = hasStoredReplies || differ(offsets.written, offsets.group)
    at.renewal = now + RENEWAL_PAUSE_MS
    at.upkeep = Math.min(at.upkeep, now + UPKEEP_MS)
  }

  #offsetIntervalMs({ pace }: Work): number {
    const { offsetIntervalMs } = this.#options
    if (offsetIntervalMs === undefined) return 0
    return Math.max(offsetIntervalMs, Math.min(OFFSETS_MS_MAX, COMMITS_PER_OFFSETS * pace.usualMs))
  }

  /** The first failure is the cause. */
  #fail(error: unknown, endsAt: number, hasLostWork: boolean): void {
    const state = this.#state
    if (state.name === 'killed') return
    const first = state.name === 'failing' ? state : undefined
    this.#state = {
      name: 'failing',
      failure: first?.failure ?? { error },
      endsAt: Math.max(endsAt, first?.endsAt ?? endsAt),
      hasLostWork: hasLostWork || first?.hasLostWork === true,
    }
  }

  #stop(endsAt: number): CommitEffect[] {
    this.#at.stop = Math.min(this.#at.stop, endsAt)
    if (this.#state.name !== 'running') return []
    this.#state = { name: 'draining' }
    return [{ type: 'drain' }]
  }

  #end(now: number): CommitEffect[] {
    const effects = this.#at.stop === NEVER ? this.#stop(now) : []
    if (this.#state.name !== 'draining' && this.#state.name !== 'drained') return effects
    this.#state = { name: 'ending' }
    return [...effects, { type: 'end' }]
  }

  #close(since: number, work: Work, now: number): CommitEffect[] {
    if (this.#writing !== undefined) {
      if (this.#writing.hasWork || this.#hasWork(work) || work.isRunning) return []
      const leftMs = since + LAST_OFFSETS_MS - now
      return leftMs > 0 ? [wake(leftMs)] : this.#finish([], undefined)
    }
    if (this.#state.name === 'closing') {
      const effects = this.#commitIfDue(work, now)
      if (this.#writing !== undefined) {
        this.#state = { name: 'lastCommit', since: now }
        return [...effects, wake(LAST_OFFSETS_MS)]
      }
    }
    return this.#finish([{ type: 'save' }, ...this.#warning(work, undefined)], undefined)
  }

  /** Nobody else reports what goes wrong in a stop. */
  #warning(work: Work, failure: Failure | undefined): CommitEffect[] {
    const state = this.#state
    if (this.#at.stop === NEVER) return []
    if (work.isRunning) return [{ type: 'warn', left: 'running', failure }]
    const hasLostWork = this.#writing?.hasWork || (state.name === 'failing' && state.hasLostWork)
    return hasLostWork || work.hasChanges ? [{ type: 'warn', left: 'uncommitted', failure }] : []
  }

  #finish(before: readonly CommitEffect[], failure: Failure | undefined): CommitEffect[] {
    this.#state = { name: 'ended' }
    return [...before, { type: 'finish', failure }]
  }

  #hasWork(work: Work): boolean {
    return work.hasChanges || differ(work.offsets, this.#offsets.written)
  }
}

function wake(afterMs: number): CommitEffect {
  return { type: 'wake', afterMs }
}

function differ(a: Offsets, b: Offsets): boolean {
  return a.some((offset, index) => offset !== b[index])
}
