// The common faults in few words, for the library and the command line: each stands for one FaultSpec.

import type { Duration } from '@actorlog/client'
import { durationMs } from '@actorlog/client/duration'
import { parseSignedDuration } from '@actorlog/io-interfaces'
import type { FaultLimits, FaultSpec } from './fault.ts'

/** One end of a link: a broker's id, the active controller, or all clients. */
export type LinkEnd = number | 'controller' | 'clients'

/** Faults of the link between two ends, in both directions. */
export interface LinkFaults<Result> {
  /** Nothing gets through. Connections of clients stay open, and go on when it is healed. */
  cut(limits?: FaultLimits): Result
  /** Each direction takes this much longer, and up to `jitter` more. */
  delay(
    duration: Duration,
    options?: FaultLimits & {
      /** The most time that is added to the delay at random. */
      readonly jitter?: Duration | undefined
    },
  ): Result
  /** Loses this share, 0 to 1. For clients a loss is a stall, as TCP sends again. */
  drop(share: number, limits?: FaultLimits): Result
  /** Limits the link to this many bytes per second. */
  throttle(bytesPerSecond: number, limits?: FaultLimits): Result
  /** This share of the messages between brokers, and of the requests of clients, arrives twice. */
  duplicate(share: number, limits?: FaultLimits): Result
  /** Flips a bit in this share of what a client and the broker send each other. */
  corrupt(share: number, limits?: FaultLimits): Result
}

/** Faults of a broker's disk. Healing restarts a broker that has met an error. */
export interface DiskFaults<Result> {
  /** Each write takes up to this long. Default 100 ms. */
  slow(duration?: Duration, limits?: FaultLimits): Result
  /** Writes fail with ENOSPC. */
  full(limits?: FaultLimits): Result
  /** Syncs fail with EIO. */
  failFsync(limits?: FaultLimits): Result
  /** The power fails at the next write, which is left torn. */
  tear(limits?: FaultLimits): Result
}

/** Faults of a broker's wall clock. */
export interface ClockFaults<Result> {
  /** Sets it ahead, or back: `'5s'`, `'-5s'`. */
  skew(by: Duration | `${'+' | '-'}${string}`, limits?: FaultLimits): Result
}

/** Which requests get an error; a request is refused as a whole. */
export interface RespondOptions extends FaultLimits {
  /** Kafka's name of the error: `NOT_LEADER_OR_FOLLOWER`. */
  readonly error: string
  /** Refuses only the requests that name this topic. */
  readonly topic?: string | undefined
  /** Refuses only the requests with this `client.id`. */
  readonly clientId?: string | undefined
  /** Refuses only the requests to the broker with this id. */
  readonly broker?: number | undefined
}

type Inject<Result> = (spec: FaultSpec) => Result

export function brokerFault(kind: 'kill' | 'pause', broker: number | 'controller'): FaultSpec {
  return { kind, target: broker === 'controller' ? broker : { broker } }
}

export function partitionFault(side: readonly number[], other: readonly number[]): FaultSpec {
  const endOf = (ids: readonly number[]): unknown => ({
    several: ids.map((broker) => ({ broker })),
  })
  return { kind: 'partition', target: { links: { from: endOf(side), to: endOf(other) } } }
}

export function linkFaults<Result>(
  a: LinkEnd,
  b: LinkEnd,
  inject: Inject<Result>,
): LinkFaults<Result> {
  const endOf = (end: LinkEnd): unknown =>
    end === 'clients' || end === 'controller' ? end : { broker: end }
  const target = { links: { from: endOf(a), to: endOf(b) } }
  const of = (kind: string, params: FaultSpec['params'], limits?: FaultLimits): Result =>
    inject({ ...limits, kind, target, params })
  return {
    cut: (limits) => of('partition', {}, limits),
    delay: (duration, { jitter, ...limits } = {}) => {
      const more = jitter === undefined ? {} : { jitterMs: durationMs(jitter) }
      return of('delay', { ms: durationMs(duration), ...more }, limits)
    },
    drop: (rate, limits) => of('drop', { rate, burst: 0 }, limits),
    throttle: (bytesPerSecond, limits) =>
      of('bandwidth-cap', { bytesPerSecond, queueMs: 10_000 }, limits),
    duplicate: (rate, limits) => of('duplicate', { rate, gapMs: 0 }, limits),
    corrupt: (rate, limits) => of('corrupt-bytes', { rate, region: 'body' }, limits),
  }
}

export function diskFaults<Result>(broker: number, inject: Inject<Result>): DiskFaults<Result> {
  const of = (kind: string, params: FaultSpec['params'], limits?: FaultLimits): Result =>
    inject({ ...limits, kind, target: { disk: { broker } }, params })
  return {
    slow: (duration = 100, limits = {}) =>
      of('slow-disk', { operation: 'write', ms: durationMs(duration), rate: 1 }, limits),
    full: (limits) => of('disk-full', { freeBytes: 0 }, limits),
    failFsync: (limits) => of('io-error', { operation: 'sync', rate: 1 }, limits),
    tear: (limits) => of('torn-write', { nth: 1 }, limits),
  }
}

export function clockFaults<Result>(broker: number, inject: Inject<Result>): ClockFaults<Result> {
  return {
    skew: (by, limits) => {
      const size = typeof by === 'string' ? by.replace(/^[+-]/, '') : by
      const signedMs = parseSignedDuration(size) ?? durationMs(size)
      const isBehind = typeof by === 'string' ? by.startsWith('-') : signedMs < 0
      const ms = Math.abs(signedMs)
      return inject({ ...limits, kind: 'skew', target: { broker }, params: { ms, isBehind } })
    },
  }
}

export function respondFault(api: string, options: RespondOptions): FaultSpec {
  const { error, topic, clientId, broker, ...limits } = options
  const calls = { api, topic, clientId, broker: broker === undefined ? undefined : { broker } }
  return { ...limits, kind: 'refusal', target: { calls }, params: { error: error ?? '' } }
}
