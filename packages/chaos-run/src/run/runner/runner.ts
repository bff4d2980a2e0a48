// Runs the user's application in a world, real or simulated: its processes, its input, and the faults that act on it.

import type { PlannedFault } from '@actorlog/chaos/plan'
import type { Policy } from '../../facts/policy.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'
import type { RunEvent } from '../../tap/events.ts'
import { ApplicationFaults, actionOf } from '../faults/application-faults.ts'
import { Recovery } from '../faults/recovery.ts'
import { searchedFaults } from '../faults/search.ts'
import { Windows } from '../faults/windows.ts'
import { ArrangedFetch } from '../inputs/arranged-fetch.ts'
import type { FeedSource } from '../inputs/feeds.ts'
import { HttpRequests } from '../inputs/http-requests.ts'
import { PatternTrials } from '../inputs/pattern-trials.ts'
import { SharedFeeds } from '../inputs/shared-feeds.ts'
import { Services } from '../services/services.ts'
import type { ApplicationWorld } from './application-world.ts'
import { Applications } from './applications.ts'
import type { RunnerContext } from './context.ts'
import { Instances, type Supervision } from './instances.ts'
import { Waits } from './waits.ts'

/** For the other partitions, after the first fetch. */
const SETTLE_MS = 1_000
/** An application may wait for records before it fetches. */
const CONNECTED_MS = 10_000
/** For the other instances to join. */
const JOIN_MS = 20_000
/** A fault may keep the feed from writing; the restart does not wait for its end. */
const RELEASE_MS = 5_000
/** An application that has caught up has only to commit and leave. */
const STOP_GRACE_MS = 5_000

/** What a runner needs besides its world. */
export interface RunnerOptions extends Supervision {
  readonly history: ApplicationHistory
  /** Aborts when the run is interrupted or over. */
  readonly signal: AbortSignal
  readonly policy: Policy
  /** The others of its run, which it joins; absent: it is alone. */
  readonly applications?: Applications
  /** Shows an event. */
  readonly told?: ((event: RunEvent) => void) | undefined
}

/** One application in one run. */
export class ApplicationRunner {
  readonly name: string | undefined
  /** All of the run, with this one. */
  readonly applications: Applications
  readonly context: RunnerContext
  readonly instances: Instances
  readonly faults: ApplicationFaults
  readonly feeds: SharedFeeds
  readonly requests: HttpRequests
  readonly windows: Windows
  readonly arranged: ArrangedFetch = new ArrangedFetch(this)
  readonly patterns: PatternTrials = new PatternTrials(this)
  readonly recovery: Recovery
  readonly services: Services = new Services()
  readonly policy: Policy
  /** Output is missing since a fault, and the application has not had its time to send it. */
  isRecovering = false

  constructor(world: ApplicationWorld, options: RunnerOptions) {
    const { name, history, signal, told } = options
    this.name = name
    this.applications = options.applications ?? new Applications(told)
    this.applications.runners.push(this)
    const note = (given: RunEvent): void => {
      const isNamed = name !== undefined && given.type === 'fault'
      const event = isNamed ? { ...given, text: `${name}: ${given.text}` } : given
      history.note(event)
      told?.(event)
    }
    this.context = { world, history, waits: new Waits(world, signal), note }
    this.instances = new Instances(this.context, options)
    this.feeds = new SharedFeeds(this.context, this.applications)
    this.requests = new HttpRequests(this.context, this.instances, options.policy)
    this.policy = options.policy
    this.recovery = new Recovery(this.context, this.feeds, this.services)
    this.windows = new Windows(this)
    this.faults = new ApplicationFaults(this)
    this.instances.whileDown = async () => {
      if (!this.feeds.isHoldingBack) return
      this.feeds.release()
      await this.context.waits.until(() => this.feeds.queued === 0, RELEASE_MS)
    }
    signal.addEventListener('abort', () => this.feeds.close())
  }

  /** Gives the feeds their records. For a crash that may find a partition without a commit, one stays empty. */
  prepareFeeds(sources: readonly FeedSource[], faults: readonly PlannedFault[]): void {
    const searched =
      this.policy.searches && this.context.history.groups.size > 0 ? searchedFaults(faults) : []
    const holdsBack =
      searched.some((fault) => actionOf(fault) === 'crash' && fault.after === undefined) ||
      faults.some(({ after }) => after === 'first-commit')
    this.feeds.prepare(sources, holdsBack)
  }

  /**
   * Waits at most `ms` until the application reads one of these topics, so that a consumer which starts at the latest
   * offset misses nothing; without topics, for any traffic. `isIdle` ends the wait for traffic that cannot come yet.
   * False if it has ended, or has not connected.
   */
  async awaitTraffic(
    inputs: readonly string[],
    ms: number,
    isIdle: () => boolean = () => false,
  ): Promise<boolean> {
    const { history, waits, world } = this.context
    const hasEnded = (): boolean => this.instances.exit !== undefined
    const readOf = (topic: string): number =>
      history.reads.filter((each) => each.topic === topic).length
    const isReady = (): boolean => {
      const isServing = this.requests.isUsed && history.library.hasWritten
      if (inputs.length === 0)
        return isServing || history.reads.length + history.sends.counts.sent > 0
      const idleMs = world.nowMs - (history.connectedAtMs ?? world.nowMs)
      return inputs.some(readOf) || (history.groups.size === 0 && idleMs > CONNECTED_MS)
    }
    const isRead = (topic: string): boolean =>
      readOf(topic) >= Math.max(1, this.feeds.partitionCountOf(topic))
    await waits.until(() => isReady() || isIdle() || hasEnded(), ms)
    const haveJoined = (): boolean =>
      history.groups.size === 0 || history.members.size >= this.instances.slots
    await waits.until(() => haveJoined() || hasEnded(), Math.min(ms, JOIN_MS))
    await waits.until(() => inputs.every(isRead) || hasEnded(), SETTLE_MS)
    return !hasEnded() && history.counts.requests > 0
  }

  /** Stops the application for good. Idempotent. */
  async stop(): Promise<void> {
    const { history, waits, world } = this.context
    const stop = (): Promise<void> => this.instances.stop(STOP_GRACE_MS)
    // An application that makes its own records is still sending, so this stop is one more deployment.
    const hasInput =
      this.feeds.topics.length > 0 || this.requests.isUsed || this.feeds.hasInputOfOthers
    const isSending = !hasInput && this.instances.running.length > 0
    const hadFaults = history.events.some(({ type }) =>
      ['fault', 'crashed', 'paused', 'terminated'].includes(type),
    )
    const isAsked = world.missingSignals?.SIGTERM === undefined
    if (this.policy.searches && isAsked && isSending && hadFaults && !waits.isOver)
      await this.windows.stopAmidSends(undefined, stop)
    else await stop()
    history.tap.isClosed = true
    await this.instances.expire()
  }
}
