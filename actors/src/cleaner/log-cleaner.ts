// Applies retention to the replicas of one broker. Lives on its broker's thread, spawned by the node; it decides whose
// turn it is, and each replica trims its own log.
//
//   every log.retention.check.interval.ms ──▶ one replica ──▶ its answer ──▶ the next one
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { LiveView } from '../view/live-view.ts'
import { EARLY_CHECK_MS, earlyReplicas, hasEarlyRetention } from './early-retention.ts'
import { type LogCompactorProps, logCompactorKind } from './log-compactor.ts'

/** A replica that does not answer within this time is skipped until the next round. */
const ANSWER_TIMEOUT_MS = 30_000

/** The cleaner receives no messages from other actors: it works by its own timers. */
export type LogCleanerProtocol = Record<never, never>

/** One check of retention. */
interface Round {
  /** The replicas still to visit; the next one is last. */
  readonly waiting: ActorRef<PartitionProtocol>[]
  readonly expiresProducers: boolean
  /** It is one of the further checks of the timing 'fast'. */
  readonly isEarly: boolean
}

interface Own {
  retentionDue(message: object): void
  earlyCheckDue(message: object): void
  retained(message: { readonly carry: Round }): void
}

/** What the cleaner is given by its node. */
export interface LogCleanerProps {
  readonly view: Pick<LiveView, 'partitions' | 'settings' | 'timing'> & LogCompactorProps['view']
  readonly log: LogCompactorProps['log']
}

/** Visits the replicas one at a time, so that requests are served in between. */
export class LogCleanerActor implements Actor<Own> {
  readonly #view: LogCleanerProps['view']
  readonly #log: LogCleanerProps['log']
  #startedAt = 0
  /** Monotonic time of the last round that expired idle producers. */
  #expiredAt = 0

  constructor({ view, log }: LogCleanerProps) {
    this.#view = view
    this.#log = log
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') {
      this.#startedAt = context.now
      this.#expiredAt = context.now
      this.#startTimer('log.initial.task.delay.ms', context)
      context.spawn(
        logCompactorKind,
        { view: this.#view, log: this.#log },
        { name: 'log-compactor' },
      )
      if (hasEarlyRetention(this.#view)) this.#checkEarlyLater(context)
    } else if (signal.type === 'askFailed') this.#next(signal.carry as Round, context)
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'retentionDue':
        return this.#begin(context)
      case 'earlyCheckDue': {
        const waiting = earlyReplicas(this.#view, context.now - this.#startedAt)
        return this.#next({ waiting, expiresProducers: false, isEarly: true }, context)
      }
      case 'retained':
        return this.#next(message.carry, context)
      default:
        return message satisfies never
    }
  }

  #begin(context: Context<Own>): void {
    const waiting = [...this.#view.partitions.values()].reverse()
    const intervalMs = this.#view.settings.number('producer.id.expiration.check.interval.ms')
    const expiresProducers = context.now - this.#expiredAt >= intervalMs
    if (expiresProducers) this.#expiredAt = context.now
    this.#next({ waiting, expiresProducers, isEarly: false }, context)
  }

  #next(round: Round, context: Context<Own>): void {
    const { waiting, expiresProducers, isEarly } = round
    const replica = waiting.pop()
    if (replica !== undefined) {
      const message = { type: 'retain', expiresProducers, countsFromArrival: isEarly } as const
      context.ask(replica, message, 'retained', { timeoutMs: ANSWER_TIMEOUT_MS, carry: round })
    } else if (isEarly) this.#checkEarlyLater(context)
    else this.#startTimer('log.retention.check.interval.ms', context)
  }

  #checkEarlyLater(context: Context<Own>): void {
    context.startTimer('early', EARLY_CHECK_MS, { type: 'earlyCheckDue' })
  }

  #startTimer(setting: string, context: Context<Own>): void {
    context.startTimer('retention', this.#view.settings.number(setting), { type: 'retentionDue' })
  }
}

/** One per broker. */
export const logCleanerKind: ActorKind<LogCleanerProtocol, LogCleanerProps> = actorKind<
  LogCleanerProtocol,
  LogCleanerProps
>({
  name: 'log-cleaner',
  create: (props: LogCleanerProps) => new LogCleanerActor(props),
})
