// The calls of `consumer.reach`. A flow reports when it gets to an awaited offset, also by transaction markers and
// aborted records, which no loop sees.

import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { Deadline } from '../deadline.ts'
import { type CallOptions, durationMs } from '../duration.ts'
import { ActorlogError, invalidArgument } from '../errors.ts'
import { onAbort } from '../on-abort.ts'
import type { Cluster } from '../wire/cluster.ts'
import { confirmLeaders } from '../wire/confirm-leaders.ts'
import { latestTimestamp, leaderOffsets } from '../wire/leader-offsets.ts'
import { type Assigned, placeOf } from './assigned.ts'
import type { PartitionPosition } from './consumer.ts'
import type { PartitionFlow } from './partition-flow.ts'

/** A deposed leader answers fetches as if nothing were new, so a wait that lasts asks the replicas, ever less often. */
const confirmMsMin = 1000
const confirmMsMax = 30_000
const lookUpMs = 30_000

interface Wait {
  /** By partition; undefined for all that are assigned, wherever they are. */
  readonly offsets: ReadonlyMap<string, number> | undefined
  /** The flows that it still waits for. */
  behind: Set<PartitionFlow>
  resolve(positions: PartitionPosition[]): void
  reject(error: unknown): void
}

/** The open waits of one consumer. */
export class PositionWaits {
  readonly #cluster: Cluster
  readonly #assigned: Assigned
  readonly #isAssignmentFixed: boolean
  readonly #waits = new Set<Wait>()
  #failure: { readonly error: unknown } | undefined

  /** With a fixed assignment, a partition outside it is an error. */
  constructor(cluster: Cluster, assigned: Assigned, isAssignmentFixed: boolean) {
    this.#cluster = cluster
    this.#assigned = assigned
    this.#isAssignmentFixed = isAssignmentFixed
  }

  async reach(
    positions: readonly PartitionPosition[] | 'latest',
    options: CallOptions,
  ): Promise<PartitionPosition[]> {
    const { clock } = this.#cluster.doors
    const timeoutMs = options.timeout === undefined ? undefined : durationMs(options.timeout)
    const beganAt = clock.now()
    const wait = (offsets: Wait['offsets']): Promise<PartitionPosition[]> =>
      this.#wait(offsets, options.signal, timeoutMs, beganAt)
    if (positions !== 'latest') return await wait(offsetsOf(positions))
    const places = await wait(undefined)
    const timeout = Math.max(0, (timeoutMs ?? lookUpMs) - (timeoutMs ? clock.now() - beganAt : 0))
    const deadline = new Deadline(this.#cluster.doors, { ...options, timeout }, timeout)
    await deadline.race(() => confirmLeaders(this.#cluster, places))
    // Not the last stable offset: a commit is acknowledged before its marker is written.
    const query = { timestamp: latestTimestamp, deadline }
    const ends = await leaderOffsets(this.#cluster, places, query)
    return await wait(new Map(ends.map((end) => [placeOf(end), end.offset])))
  }

  /** Settles the waits that are over; called when a wait's last flow reports, or the assignment has changed. */
  readonly check = (): void => {
    const { flows } = this.#assigned
    for (const flow of flows) flow.awaitedOffset = Number.POSITIVE_INFINITY
    if (this.#failure !== undefined)
      for (const wait of this.#waits) wait.reject(this.#failure.error)
    if (flows.length > 0) for (const wait of this.#waits) this.#checkOne(wait)
  }

  /** The consumer reads no more. */
  fail(error: unknown): void {
    this.#failure ??= { error }
    this.check()
  }

  #checkOne(wait: Wait): void {
    const flows = this.#flowsOf(wait)
    if (this.#isAssignmentFixed && flows.length < (wait.offsets?.size ?? 0)) {
      const read = new Set(flows.map(placeOf))
      const other = [...(wait.offsets?.keys() ?? [])].find((place) => !read.has(place))
      return wait.reject(invalidArgument(`${other} is not assigned to this consumer`))
    }
    const behind = flows.filter((flow) => isBehind(flow, wait))
    for (const flow of behind) {
      flow.awaitedOffset = Math.min(flow.awaitedOffset, awaitedIn(flow, wait))
      flow.onReached = () => this.#reached(flow)
    }
    wait.behind = new Set(behind)
    if (behind.length > 0) return
    wait.resolve(
      flows.map(({ topic, partition, doneOffset = 0 }) => {
        return { topic, partition, offset: BigInt(doneOffset) }
      }),
    )
  }

  /** Looks at this flow alone, as each of thousands may report. */
  #reached(flow: PartitionFlow): void {
    flow.awaitedOffset = Number.POSITIVE_INFINITY
    for (const wait of this.#waits) {
      if (!wait.behind.has(flow)) continue
      if (isBehind(flow, wait))
        flow.awaitedOffset = Math.min(flow.awaitedOffset, awaitedIn(flow, wait))
      else wait.behind.delete(flow)
    }
    if ([...this.#waits].some(({ behind }) => behind.size === 0)) this.check()
  }

  #flowsOf({ offsets }: Wait): PartitionFlow[] {
    return this.#assigned.flows.filter((flow) => offsets?.has(placeOf(flow)) ?? true)
  }

  #wait(
    offsets: Wait['offsets'],
    signal: AbortSignal | undefined,
    timeoutMs: number | undefined,
    beganAt: number,
  ): Promise<PartitionPosition[]> {
    const { doors } = this.#cluster
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      const ending =
        <Value>(settle: (value: Value) => void) =>
        (value: Value): void => {
          this.#waits.delete(wait)
          cancelConfirm()
          cancelTimeout?.()
          unlisten()
          settle(value)
        }
      const wait: Wait = {
        offsets,
        behind: new Set(),
        resolve: ending(resolve),
        reject: ending(reject),
      }
      const confirmLater = (confirms: number): (() => void) =>
        doors.timer(exponentialBackoffMs(confirmMsMin, confirms, confirmMsMax), () => {
          cancelConfirm = confirmLater(confirms + 1)
          const behind = this.#flowsOf(wait).filter((flow) => isBehind(flow, wait))
          confirmLeaders(this.#cluster, behind).catch(wait.reject)
        })
      let cancelConfirm = confirmLater(0)
      const cancelTimeout =
        timeoutMs === undefined
          ? undefined
          : doors.timer(Math.max(0, beganAt + timeoutMs - doors.clock.now()), () =>
              wait.reject(this.#timedOut(wait, timeoutMs)),
            )
      const unlisten = onAbort(signal, () => wait.reject(signal?.reason))
      this.#waits.add(wait)
      this.check()
    })
  }

  #timedOut(wait: Wait, timeoutMs: number): ActorlogError {
    const flow = this.#flowsOf(wait).find((each) => isBehind(each, wait))
    const where =
      flow === undefined
        ? 'no partition is assigned'
        : `${placeOf(flow)} is at offset ${flow.doneOffset ?? 'unknown'} of ${awaitedIn(flow, wait)}`
    return new ActorlogError('TIMED_OUT', `timed out after ${Math.round(timeoutMs)} ms: ${where}`, {
      retriable: true,
      hint: 'check that a loop reads the consumer, and look for an open transaction on the partition',
      ...(flow && { topic: flow.topic, partition: flow.partition }),
    })
  }
}

function awaitedIn(flow: PartitionFlow, { offsets }: Wait): number {
  return offsets?.get(placeOf(flow)) ?? 0
}

function isBehind(flow: PartitionFlow, wait: Wait): boolean {
  return flow.position === undefined || (flow.doneOffset ?? -1) < awaitedIn(flow, wait)
}

function offsetsOf(positions: readonly PartitionPosition[]): Map<string, number> {
  const isPosition = (each: PartitionPosition): boolean =>
    typeof each?.topic === 'string' &&
    Number.isInteger(each.partition) &&
    typeof each.offset === 'bigint'
  if (!Array.isArray(positions) || !positions.every(isPosition))
    throw invalidArgument("reach takes 'latest', or a list of { topic, partition, offset: 5n }")
  return new Map(positions.map((each) => [placeOf(each), Number(each.offset)]))
}
