// Brings the application into a window, widens it, and acts inside it. A window is a moment at which work is half done:
// committed but not sent, stored but not published, fetched by an instance that is about to lose its partition.

import type { Aim, AimedInput } from '@actorlog/chaos/plan'
import type { Removal, Rule } from '@actorlog/chaos/world'
import type { Path } from '../../facts/coverage.ts'
import type { Origin } from '../../tap/events.ts'
import type { Gate } from '../../tap/gate.ts'
import type { Commit, PartitionReads } from '../../tap/reads.ts'
import { hasFinishedOwnInputs, hasOwnInputs } from '../inputs/own-inputs.ts'
import { Pace } from '../inputs/pace.ts'
import { atNextInput, CALLS_MAX } from '../inputs/single-inputs.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { ServiceEvent, ServiceFate } from '../services/services.ts'
import { isToTopic } from '../steps/dangers.ts'
import { AIM_WAIT_MS, aimClause, requestAims } from './aim.ts'
import { partitionCommitTest } from './partition-commit.ts'
import { committedOf } from './recovery.ts'
import { crashAtRefusedRecord } from './refused-record.ts'

/** A commit that follows a held send this closely may be that of earlier records. */
const EARLIER_COMMIT_MS = 300
/** Commits that are further apart come from a timer. */
const TIMER_MS_MIN = 1_000
/** More than one round of a timer has, with a commit for each partition. */
const UNTIMED_COMMITS = 10
/** A burst comes this long before the timer's next commit, so that the application is at work then. */
const BURST_LEAD_MS = 250
/** The records of that burst are arranged this much earlier. */
const ARRANGE_MS = 700
/** How long commits that follow their output are passed over, if others have been ahead of it. */
const AHEAD_MS = 3_000
/** One commit beyond the fetched records may be a seek. */
const SKIPS_MIN = 2
/** How long the first connection that sends or calls is held alone. */
const ALONE_MS = 1_500
/** A pause that comes later than `max` would find most applications idle again. */
const WORK_MS = { unknown: 20, max: 150 }
/** Past the middle: too early finds the process idle, while too late finds it at the next record of the burst. */
const WORK_SHARE = 0.7
/** The battery's crashes come at these shares of the time that a record has taken. */
const WORK_SHARES = [0.5, 0.7, 0.3]
/** The crashes amid slow work are this share of it apart, which spreads any number of them evenly. */
const GOLDEN_SHARE = 0.618
/** A few bursts, in which to find a moment between two commits. */
const ANCHOR_MS = 4_000
/** An idle machine's timers are this late too. */
const LATE_MS = 3
/** One piece of work may take several round trips to a service: a search tries so many in turn. */
const SEARCHED_CALLS = 3
/** For a new process to get past the records that the crashed one had finished. */
const REPEATS_MS = 20_000
/** For a burst to be stored; less than any timeout of a send. */
const FEED_MS = 2_000
/** Around a SIGTERM: the wait for a send, and how long it is held, which is less than any timeout of a flush. */
const STOP_MS = { wait: 2_000, hold: 700 }
/** Before that: the wait for earlier input to be finished, and for a call of a handler that a held send may block. */
const BATCH_MS = { drain: 500, call: 300 }
/** The usual delay of a retry topic, and an automatic commit. */
const OWN_INPUTS_MS = 8_000

/** A crash in these windows shows something only by the loss of a record. */
const LOSING: readonly Aim[] = ['held-send', 'held-call', 'commit']

export type Action = 'crash' | 'pause'

/** One try. */
export interface Attempt {
  readonly action: Action
  readonly aim: Aim
  /** How long the request is awaited; absent: until the signal aborts. */
  readonly waitMs?: number | undefined
  readonly signal: AbortSignal
  readonly input?: AimedInput | undefined
  /** Crashes or pauses the instance of this connection, or any; false if there is none. */
  act(aim: Aim | undefined, origin?: Origin): boolean
}

/** The windows of one application. */
export class Windows {
  /** Since when sends or calls are held back for a crash or pause. */
  heldSinceMs: number | undefined
  /** The path whose commit or send a crash waits for; absent: any. */
  path: Path | undefined
  readonly #runner: ApplicationRunner
  readonly #pace = new Pace()
  readonly #tried = new Map<string, number>()
  readonly #turns: Record<Action, number> = { crash: 0, pause: 0 }
  /** By partition, how far the application had come at the last crash. */
  #doneAtCrash: ReadonlyMap<PartitionReads, number> | undefined
  /** The aim of a crash that was called off before its moment. */
  #calledOff: Aim | undefined
  #hasTriedAhead = false

  constructor(runner: ApplicationRunner) {
    const { history, world } = runner.context
    this.#runner = runner
    history.onAim((aim, origin) => this.#pace.observe(aim, origin, world.nowMs))
  }

  /** How often each window was tried; with a search also those of a crash that it did not get to. */
  get tried(): readonly { readonly name: string; readonly tried: number }[] {
    const { policy } = this.#runner
    if (policy.hasTrials) return []
    const aims = policy.searches && this.#doneAtCrash ? this.#aimsOf('crash') : []
    const names = new Set([...this.#tried.keys(), ...aims.map((aim) => nameOf('crash', aim))])
    return [...names].map((name) => ({ name, tried: this.#tried.get(name) ?? 0 }))
  }

  /** Whether each window of a crash has had its turn, and the first, which finds the most, a second one. */
  get hasTriedAll(): boolean {
    return this.#turns.crash > this.#aimsOf('crash').length
  }

  count(action: Action, aim: Aim | undefined): void {
    const name = nameOf(action, aim)
    if (action === 'crash')
      this.#doneAtCrash = new Map(this.#runner.feeds.partitions.map((it) => [it.reads, it.done]))
    this.#tried.set(name, (this.#tried.get(name) ?? 0) + 1)
  }

  /** The aim of the next fault without `after`: in turn, each that applies to the application. */
  next(action: Action): Aim | undefined {
    const { feeds, policy } = this.#runner
    if (action === 'crash' && feeds.isHoldingBack) return 'first-commit'
    const calledOff = this.#calledOff
    if (action === 'crash' && calledOff !== undefined) {
      this.#calledOff = undefined
      return calledOff
    }
    if (action === 'crash' && policy.searches && feeds.unsent.wasAhead && !this.#hasTriedAhead) {
      this.#hasTriedAhead = true
      return 'commit'
    }
    const aims = this.#aimsOf(action)
    return aims[this.#turns[policy.searches ? action : 'crash']++ % aims.length]
  }

  /** Gives the application work, so that a fault meets it busy. */
  widen(): void {
    const { feeds, policy, arranged } = this.#runner
    if (!arranged.release() && policy.searches && !feeds.isBehind) feeds.burst('window')
  }

  /**
   * Waits until records have just been fetched. An attempt that is aimed at a path gets a burst, which lasts longer.
   */
  async untilFetched(signal: AbortSignal): Promise<void> {
    const [{ path }, { history }] = [this, this.#runner.context]
    const reads = history.reads.filter(({ topic }) => (path?.from ?? topic) === topic)
    const endOf = (): number => reads.reduce((sum, { fetchedEnd }) => sum + fetchedEnd, 0)
    const before = endOf()
    if (before === 0) return
    if (path) this.widen()
    await this.#at(
      'fetch',
      { waitMs: path ? AIM_WAIT_MS : FEED_MS, signal },
      () => endOf() > before,
    )
  }

  /** Resolves to whether it has acted. */
  async open(attempt: Attempt): Promise<boolean> {
    const { aim, action, signal } = attempt
    const { searches, awaitsRecovery } = this.#runner.policy
    const isTimed = searches && !awaitsRecovery && action === 'crash' && LOSING.includes(aim)
    if (isTimed && this.#isRepeating())
      await this.#runner.context.waits.until(() => !this.#isRepeating(), REPEATS_MS, signal)
    const hasActed = await this.#open(attempt)
    if (searches && action === 'crash' && !hasActed && signal.aborted) this.#calledOff = aim
    return hasActed
  }

  async #open(attempt: Attempt): Promise<boolean> {
    const { context, feeds, services, arranged } = this.#runner
    const { aim, action, act } = attempt
    if (aim === 'first-commit') return act(aim)
    if (aim === 'backlog') {
      const hasActed = (await this.#at('fetch', attempt, (from) => act(aim, from))) !== undefined
      if (hasActed) feeds.burst('backlog')
      return hasActed
    }
    if (aim === 'commit' && this.#runner.policy.searches && !this.#hasOutput)
      await this.#beforeTimerCommit(attempt)
    if (arranged.isWanted) await arranged.arrange(attempt.signal)
    if (aim === 'call') return await this.#atResponse(attempt)
    const isAtCommit =
      (aim === 'commit' || aim === 'transaction') && context.history.counts.commits > 0
    const isAmidPartitions =
      isAtCommit && arranged.isWanted
        ? await partitionCommitTest(this.#runner, attempt.signal)
        : () => true
    if (attempt.input?.heldTopic === undefined) this.widen()
    if (attempt.input?.isRefused) {
      const { commitMs = AIM_WAIT_MS } = this.#pace
      const timerMs = commitMs < TIMER_MS_MIN ? 0 : Math.min(commitMs, AIM_WAIT_MS) + TIMER_MS_MIN
      return await crashAtRefusedRecord(this.#runner, attempt, timerMs)
    }
    if (aim === 'held-send') return await this.#whileHeld(context.history.tap.sends, attempt)
    if (aim === 'held-call') return await this.#whileHeld(services.gate, attempt)
    // Clients discard a response that they read after losing the partition; a zombie has begun its work.
    if (aim === 'work' || (aim === 'fetch' && action === 'pause'))
      return await this.#amidWork(attempt)
    const { reads } = context.history
    const isPastFetched = ({ offset, fetchedEnd }: Commit): boolean => offset > fetchedEnd
    // Within a burst, what such a commit skips has been fetched already, and no request shows the loss.
    const skips = reads.flatMap(({ commits }) => commits.filter(isPastFetched)).length >= SKIPS_MIN
    const isChoosing =
      aim === 'commit' && this.#runner.policy.searches && (feeds.unsent.wasAhead || skips)
    const untilMs = context.world.nowMs + (isChoosing ? AHEAD_MS : 0)
    const isSkipping = ({ commits, fetchedEnd }: PartitionReads): boolean =>
      (commits.at(-1)?.offset ?? 0) > fetchedEnd
    const isDue = (): boolean =>
      context.world.nowMs >= untilMs || (skips ? reads.some(isSkipping) : feeds.unsent.isAhead)
    return (
      (await this.#at(
        aim,
        attempt,
        (origin) => isAmidPartitions(origin) && isDue() && this.#isOnPath(aim) && act(aim, origin),
      )) !== undefined
    )
  }

  /** Calls `stop` while sends are on their way: an application that exits without awaiting them loses them. */
  async stopAmidSends(
    instance: number | undefined,
    stop: (heldSinceMs?: number) => Promise<unknown>,
    beforeStop?: (isHeld: boolean) => Promise<void>,
  ): Promise<void> {
    const { history, waits, world } = this.#runner.context
    const last = history.sends.all.at(-1)
    this.widen()
    // With acks=0 there is nothing that it could wait for.
    if (last === undefined || last.acks === 0) return void (await stop())
    let isHeld = false
    const end = history.tap.sends.hold((origin) => {
      const isOwn = instance === undefined || origin.instance === instance
      isHeld ||= isOwn
      return isOwn
    })
    await waits.until(() => isHeld, this.#runner.applications.times.workMs(STOP_MS.wait))
    const heldSinceMs = isHeld ? world.nowMs : undefined
    if (beforeStop) await beforeStop(isHeld)
    const stopped = stop(heldSinceMs)
    // What is held on a connection is lost when that closes.
    const cancel = world.later(STOP_MS.hold, () => end('release'))
    await stopped
    cancel()
    end('drop')
  }

  /**
   * Calls `cut` when input is stored and its sends are still to come. A broker that is cut off may also lead the input
   * of its partition, and then gives the application nothing new to send to it.
   */
  async beforeSends<Result>(sends: Gate, cut: () => Promise<Result>): Promise<Result> {
    const { context, feeds } = this.#runner
    const end = sends.hold(() => true)
    if (feeds.burst('window') > 0) await context.waits.until(() => feeds.queued === 0, FEED_MS)
    // The next turn, so that the sends count as those of the fault.
    return await cut().finally(() => context.world.later(0, () => end('release')))
  }

  /** Calls `stop` while the instance is at the first record of a batch, and its sends are on their way. */
  async stopAmidBatch(
    instance: number,
    stop: (heldSinceMs?: number) => Promise<unknown>,
  ): Promise<void> {
    const { context, applications, feeds, services, faults, arranged } = this.#runner
    const { history, waits, world } = context
    const isOwn = (origin: Origin): boolean => (origin.instance ?? instance) === instance
    // A record that comes by the rate of its feed would be a batch of its own.
    const resume = feeds.canBurst ? feeds.pause() : undefined
    if (resume) await waits.until(() => applications.hasFinishedInput, BATCH_MS.drain)
    // So would a record that comes back from a retry topic.
    if (resume && hasOwnInputs(history))
      await waits.until(
        () => applications.hasFinishedInput && hasFinishedOwnInputs(history),
        OWN_INPUTS_MS,
      )
    await arranged.arrange(faults.closed)
    let calledMs: number | undefined
    let end: ReturnType<Gate['hold']> | undefined
    const reachWork = async (isSendHeld: boolean): Promise<void> => {
      if (isSendHeld && !services.hasCalls) return
      const waitMs = isSendHeld ? BATCH_MS.call : applications.times.workMs(STOP_MS.wait)
      const limit = { waitMs, signal: faults.closed }
      this.widen()
      if (history.counts.fetched > 0) await this.#at('fetch', limit, isOwn)
      if (!services.hasCalls) return void (await waits.sleep(this.#delayIntoWork(1 / 2)))
      end = services.gate.hold((origin) => {
        if (isOwn(origin)) calledMs ??= world.nowMs
        return isOwn(origin)
      })
      await waits.until(() => calledMs !== undefined, waitMs)
    }
    const stopAndRelease = async (sentMs?: number): Promise<void> => {
      resume?.()
      const cancel = world.later(STOP_MS.hold, () => end?.('release'))
      await stop(sentMs ?? calledMs)
      cancel()
      end?.('drop')
    }
    if (history.sends.all.at(-1)?.acks)
      return await this.stopAmidSends(instance, stopAndRelease, reachWork)
    await reachWork(false)
    await stopAndRelease()
  }

  /** From a fetch to this share of its work. An attempt that is aimed at a path comes sooner, so as not to miss it. */
  #delayIntoWork(share: number): number {
    const { workMs = WORK_MS.unknown } = this.#pace
    return Math.min(workMs * share, WORK_MS.max) / (this.path ? 2 : 1)
  }

  /** Whether the send or commit that has just come belongs to `path`. */
  #isOnPath(aim: Aim): boolean {
    const { path } = this
    const { sends, reads } = this.#runner.context.history
    if (aim === 'send' && path && isToTopic(path))
      return (
        sends.all.findLast(({ topic }) => topic === path.to)?.request === sends.all.at(-1)?.request
      )
    if ((aim !== 'commit' && aim !== 'processing') || path?.input !== 'topic') return true
    const lastOf = (some: readonly PartitionReads[]): number =>
      Math.max(...some.map(({ commits }) => commits.at(-1)?.request ?? 0))
    return lastOf(reads.filter(({ topic }) => topic === path.from)) === lastOf(reads)
  }

  /** Whether a send goes only to other outputs than the one aimed at. The send to that output may be waiting for it. */
  #isBesideAim(topics: readonly string[], { input }: Attempt): boolean {
    const { path } = this
    const aimed = input?.heldTopic ?? (path && isToTopic(path) ? path.to : undefined)
    return aimed !== undefined && topics.length > 0 && !topics.includes(aimed)
  }

  get #hasOutput(): boolean {
    return this.#runner.context.history.sends.counts.sent > 0 || this.#runner.services.hasCalls
  }

  #aimsOf(action: Action): readonly Aim[] {
    const { context, feeds, services, policy } = this.#runner
    const { counts, sends } = context.history
    const requests = requestAims(context.history)
    const work: Aim[] = counts.fetched > 0 ? ['work'] : []
    if (action === 'pause') return policy.searches && work.length > 0 ? work : requests
    const held: Aim[] = [
      ...(sends.counts.sent > 0 ? (['held-send'] as const) : []),
      ...(services.hasCalls ? (['held-call', 'call'] as const) : []),
    ]
    if (!policy.searches) return [...requests, ...held]
    return [...held, ...requests, ...(feeds.canBurst ? (['backlog'] as const) : []), ...work]
  }

  /** The origin of the first such request that `take` accepts. */
  #at(
    aim: Aim,
    { waitMs, signal }: Pick<Attempt, 'waitMs' | 'signal'>,
    take: (origin: Origin) => boolean = () => true,
  ): Promise<Origin | undefined> {
    const { waits, history } = this.#runner.context
    return waits.event<Origin>(
      (done) => history.onAim((reached, origin) => reached === aim && take(origin) && done(origin)),
      waitMs,
      signal,
    )
  }

  /** A record that a new process repeats has its output already, so that no crash can lose it. */
  #isRepeating(): boolean {
    return this.#runner.feeds.partitions.some(
      ({ reads, done, endOffset }) =>
        done <= (this.#doneAtCrash?.get(reads) ?? -1) && committedOf(reads) < endOffset,
    )
  }

  /** Work that shows in no request cannot be held back, so the input is timed instead. */
  async #beforeTimerCommit({ signal }: Attempt): Promise<void> {
    const { context, instances, arranged } = this.#runner
    const pace = this.#pace
    const isKnown = (): boolean =>
      pace.commitMs !== undefined &&
      (pace.commitMs < TIMER_MS_MIN ||
        instances.running.some(({ number }) => number === pace.lastCommit?.instance))
    await context.waits.until(isKnown, 2 * AIM_WAIT_MS, signal)
    const { commitMs = 0, lastCommit } = pace
    if (commitMs < TIMER_MS_MIN || lastCommit === undefined) return
    const { world, waits } = context
    const arrangeMs = arranged.isWanted ? ARRANGE_MS : 0
    const sinceMs = world.nowMs + arrangeMs + BURST_LEAD_MS - lastCommit.atMs
    await waits.sleep(commitMs - (sinceMs % commitMs), signal)
    if (!arranged.isWanted) return
    const burstMs = world.nowMs + arrangeMs
    await arranged.arrange(signal)
    await waits.sleep(burstMs - world.nowMs, signal)
  }

  /** Acts when a commit has passed what is held, or when none has come in its usual time. */
  async #whileHeld(gate: Gate, attempt: Attempt): Promise<boolean> {
    const { aim, action, act, waitMs } = attempt
    const { waits, history, world } = this.#runner.context
    const exited = new AbortController()
    const signal = AbortSignal.any([attempt.signal, exited.signal])
    const { unsent } = this.#runner.feeds
    // Workers commit past each other only if some of their sends or calls get through. A filter is ahead anyway,
    // but it keeps the order of its records.
    const isTelling =
      !unsent.wasAhead ||
      unsent.hasOvertaken ||
      (this.#tried.get(nameOf(action, aim)) ?? 0) % 2 === 1
    let isAlone =
      this.#runner.policy.searches && (aim === 'held-call' || (unsent.keepsKeys && isTelling))
    let held: Origin | undefined
    const end = gate.hold((origin, topics) => {
      if (held === undefined && this.#isBesideAim(topics(), attempt)) return false
      held ??= origin
      this.heldSinceMs ??= world.nowMs
      return isAlone ? origin === held : origin.instance === held.instance
    })
    // An application may exit when its request times out. The scenario names no such fault, so that is the crash.
    const unlisten = this.#runner.instances.onExit((instance) => {
      const isHeld = held !== undefined && (held.instance ?? instance) === instance
      if (action === 'crash' && isHeld && act(aim, { instance })) exited.abort()
    })
    const isOwn = (origin: Origin): boolean => origin.instance === held?.instance
    const isPast = (origin: Origin): boolean => isOwn(origin) && unsent.isAhead && act(aim, held)
    const isHolding = await waits.until(() => held !== undefined, waitMs, signal)
    const alone = { waitMs: this.#runner.applications.times.workMs(ALONE_MS), signal }
    let hasActed = isHolding && isAlone && (await this.#at('commit', alone, isPast)) !== undefined
    isAlone = false
    if (isHolding && !hasActed) {
      await waits.sleep(EARLIER_COMMIT_MS, signal)
      // Several commits without any gap between them come from no timer.
      const { commits } = history.counts
      // The battery has waited for a first commit, in the run without faults.
      const isPossible = commits > 0 || !this.#runner.policy.discovers
      const mayHaveTimer = history.groups.size > 0 && commits < UNTIMED_COMMITS && isPossible
      const { commitMs = mayHaveTimer ? AIM_WAIT_MS : 0 } = this.#pace
      const limit = { waitMs: Math.min(commitMs, AIM_WAIT_MS) + TIMER_MS_MIN, signal }
      const commit = await this.#at('commit', limit, (origin) => isOwn(origin) && act(aim, held))
      // A search that is called off has not shown that no commit comes.
      const isOver = this.#runner.policy.searches ? signal.aborted : exited.signal.aborted
      hasActed = commit !== undefined || (!waits.isOver && !isOver && act(aim, held))
    }
    unlisten()
    this.heldSinceMs = undefined
    hasActed ||= exited.signal.aborted
    end(hasActed && action === 'crash' ? 'drop' : 'release')
    return hasActed
  }

  async #atResponse({ aim, action, act, waitMs, signal, input }: Attempt): Promise<boolean> {
    const { context, services, policy } = this.#runner
    const count = Math.min(CALLS_MAX, services.callsPerInput) || SEARCHED_CALLS
    const call = input?.isFirstOfBatch ? count - 1 : input?.call
    let hasActed = false
    const ruleOf = (): Rule<ServiceEvent, ServiceFate> => {
      let skip = call ?? (this.#tried.get(nameOf(action, aim)) ?? 0) % count
      return ({ type, origin, isUncounted }) => {
        if (hasActed || type !== 'response' || isUncounted || skip-- > 0) return undefined
        hasActed = act(aim, origin())
        return hasActed && action === 'crash' ? { type: 'reset' } : undefined
      }
    }
    const amidInput = async (): Promise<Removal> => {
      this.widen()
      const remove = services.rules.add(ruleOf())
      await context.waits.until(() => hasActed, waitMs, signal)
      return remove
    }
    const remove =
      policy.hasTrials && !input?.isFirstOfBatch
        ? await atNextInput(this.#runner, ruleOf, () => hasActed, signal, input?.kind)
        : await amidInput()
    remove()
    return hasActed
  }

  async #amidWork(attempt: Attempt): Promise<boolean> {
    const { context, instances } = this.#runner
    const { workMs = WORK_MS.unknown } = this.#pace
    // Finding the process of a connection takes time, so that is done before the response leaves.
    const fetched = await this.#at('fetch', attempt, (from) =>
      instances.locate(from, attempt.action === 'pause'),
    )
    if (fetched === undefined) return false
    const { times } = this.#runner.applications
    const spanMs = Math.max(times.spanMs, workMs)
    const tried = this.#tried.get(nameOf('crash', 'work')) ?? 0
    // A busy machine makes fast work look slow, so every other crash keeps the aim at fast work.
    const isSlow = spanMs > 2 * WORK_MS.max && tried % 2 === (times.hasWorker ? 0 : 1)
    if (isSlow && attempt.action === 'crash' && this.#runner.policy.hasTrials) {
      const share = (WORK_SHARE + GOLDEN_SHARE * (tried >> 1)) % 1
      return (await context.waits.sleep(share * spanMs)) && attempt.act('work', fetched)
    }
    const origin = await this.#betweenCommits(attempt, Math.min(workMs / 2, WORK_MS.max))
    if (origin === undefined) await context.waits.sleep(this.#delayIntoWork(WORK_SHARE))
    return !context.waits.isOver && attempt.act('work', origin ?? fetched)
  }

  /**
   * A busy machine delays the reading of a response, the brokers and this timer by unknown times. So of an application
   * that commits in the middle of its fetched records, the moment is `firstMs` after the response to such a commit, and
   * it counts only if the timer was in time and the next commit has not come. Undefined if there was no such moment.
   */
  async #betweenCommits({ action, signal }: Attempt, firstMs: number): Promise<Origin | undefined> {
    const { context, instances, policy } = this.#runner
    const { history, world, waits } = context
    const isSweeping = action === 'crash' && policy.hasTrials
    const share = WORK_SHARES[(this.#tried.get(nameOf(action, 'work')) ?? 0) % WORK_SHARES.length]
    let delayMs = firstMs
    const { commitMs = TIMER_MS_MIN } = this.#pace
    const isAmid = (commit: Commit | undefined): boolean =>
      commit !== undefined && commit.offset < commit.fetchedEnd
    if (commitMs >= TIMER_MS_MIN || !history.reads.some(({ commits }) => commits.some(isAmid)))
      return undefined
    const endMs = world.nowMs + ANCHOR_MS
    while (world.nowMs < endMs && !signal.aborted && !waits.isOver) {
      const origin = await waits.event<Origin>(
        (done) =>
          history.onCommitted((from, commits) => {
            if (commits.some(isAmid) && instances.locate(from, action === 'pause')) done(from)
          }),
        TIMER_MS_MIN,
        signal,
      )
      if (origin === undefined) {
        this.widen()
        continue
      }
      const beginMs = world.nowMs
      const dueMs = beginMs + delayMs
      const isOwn = ({ peer }: Origin): boolean => peer === origin.peer
      const next = await this.#at('commit', { waitMs: delayMs, signal }, isOwn)
      if (isSweeping) {
        // Timers come before input, so a commit may be waiting in its socket: the work is then over.
        if (!next && !(await this.#at('commit', { waitMs: 0, signal }, isOwn))) return origin
        delayMs = Math.min(delayMs, (world.nowMs - beginMs) * (share ?? 0))
      } else if (!next && world.nowMs - dueMs <= Math.max(LATE_MS, delayMs / 2)) return origin
    }
    return undefined
  }
}

function nameOf(action: Action, aim: Aim | undefined): string {
  return `${action} ${aimClause(aim) || 'at no particular moment'}`
}
