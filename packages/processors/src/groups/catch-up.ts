// The one wait for an earlier stage, for windows, timers and lookups: until the offsets of its group have
// reached the present ends of its inputs.
import { processorNames } from '@actorlog/client/library-topics'
import { sleep, warnOnce } from '@actorlog/stateful-engine/cluster'
import { mayHaveLeft, namesOf } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { sourceName } from '../records/watermark.ts'
import type { KnownProcessor } from '../settings.ts'
import {
  type GroupReader,
  type InputEnd,
  listEnds,
  POLL_MS,
  readGroup,
  sumOf,
  type UpstreamGroup,
  unreached,
  withoutMarkers,
} from './upstream-group.ts'

/** A processor that waits. Its functions are called after each look that finds a stage behind. */
export interface Waiter extends GroupReader {
  /** Whether the wait has lost its purpose, as when a circle shows. */
  isVoid?(): Promise<boolean>
  /** For the warnings about a processor. */
  behind?(name: string, group: UpstreamGroup): void
  /** Whether to go on without those ends. */
  givesUp?(name: string, group: UpstreamGroup, ends: readonly InputEnd[]): boolean
}

/** A processor that keeps up needs about so long for a record, and a lookup holds up all records behind it. */
const FIRST_POLL_MS = 10
/** A later pause is this share of the wait so far, which therefore ends at most so much too late. */
const POLL_SHARE = 1 / 8
/** An end may never be reached, if its topic was created again or its log has become shorter. */
const RELIST_POLLS = 25
/** A partition whose process has died has a new owner by then. */
export const STANDSTILL_MS = 30_000

/**
 * Waits for a processor, after the entities before it. With `keyBy`, a `first` round fills the input of the `last`.
 * Undefined if the wait is void. `listed` are the ends of its inputs, if the caller has just asked for them.
 */
export async function catchUp(
  task: Task,
  stage: KnownProcessor,
  waiter: Waiter,
  listed?: readonly InputEnd[],
): Promise<Record<'first' | 'last', UpstreamGroup> | undefined> {
  const group = await readGroup(task.client, stage.name, waiter)
  if (!(await catchUpEntities(task, entitiesBefore(stage, group), waiter))) return undefined
  const first = await reachEnds(task, stage, group, waiter, listed)
  const hasKeyBy = [...stage.inputs, ...group.inputs].includes(
    processorNames(stage.name).repartition,
  )
  const last = first && hasKeyBy ? await reachEnds(task, stage, first, waiter) : first
  return first && last && { first, last }
}

export function entitiesBefore(stage: KnownProcessor, { frontiers }: UpstreamGroup): string[] {
  const stored = frontiers.flatMap((it) => it?.chain?.declaration.entities ?? [])
  return [...new Set([...(stage.entities ?? []), ...stored])]
}

/** Waits until all that processors have told these kinds is done, with all that follows among them. False if void. */
export async function catchUpEntities(
  task: Task,
  kinds: readonly string[],
  waiter: Waiter,
): Promise<boolean> {
  const { client, signal } = task
  const beganAt = client.doors.clock.now()
  const report = (kind: string): void => {
    const text = `The entity '${kind}' has not finished its messages for ${STANDSTILL_MS / 1000} s, and ${waiter.owner} waits for it. If it is down, start it. Otherwise look for a backlog, or for a handler that is slow, keeps failing or tells without end.`
    if (client.doors.clock.now() - beganAt >= STANDSTILL_MS) warnOnce(client, text, text)
  }
  const look = async (kind: string) => {
    const { group: name, inbox } = namesOf(kind)
    return { kind, name, inputs: [inbox], group: await readGroup(client, name, waiter) }
  }
  for (let newest: number | undefined; ; signal.throwIfAborted()) {
    const stages = await Promise.all(kinds.map(look))
    const groups = await Promise.all(
      stages.map((it) =>
        reachEnds(task, it, it.group, { ...waiter, behind: () => report(it.kind) }),
      ),
    )
    if (groups.includes(undefined)) return false
    const taken = groups.flatMap((it) => it?.lineages ?? [])
    newest ??= Math.max(...taken.map((it) => it?.newest ?? 0))
    const toldAt = newest
    const busy = stages.find(({ group }, at) =>
      groups[at]?.lineages.some((it, partition) =>
        mayHaveLeft(group.lineages[partition], it, toldAt),
      ),
    )
    if (busy === undefined || waiter.givesUp?.(busy.name, busy.group, []) === true) return true
    if (await waiter.isVoid?.()) return false
    report(busy.kind)
    await sleep(client.doors, POLL_MS)
  }
}

async function reachEnds(
  task: Task,
  { name, inputs: known }: KnownProcessor,
  before: UpstreamGroup,
  waiter: Waiter,
  listed?: readonly InputEnd[],
): Promise<UpstreamGroup | undefined> {
  const { client, signal } = task
  const { clock } = client.doors
  let group = before
  const inputs = [...new Set([...known, ...group.inputs])]
  let ends = unreached(group, listed ?? (await listEnds(task, name, { inputs }, waiter)))
  const beganAt = clock.now()
  let askedAt = beganAt
  let stillPolls = 0
  // It takes several round trips, so the polls go on meanwhile.
  let markerCheck: Promise<void> | undefined
  while (ends.length > 0) {
    // A group that is gone, or may not be described, tells nothing more.
    if (group.refusal !== undefined || group.inputs.length + known.length === 0) return group
    if (await waiter.isVoid?.()) return undefined
    waiter.behind?.(name, group)
    const waitedMs = clock.now() - beganAt
    const pauseMs = Math.min(POLL_MS, Math.max(FIRST_POLL_MS, Math.round(POLL_SHARE * waitedMs)))
    // On a slow link, the round trip of the last poll is pause enough.
    const paused = sleep(client.doors, Math.max(0, Math.ceil(askedAt + pauseMs - clock.now())))
    await (markerCheck === undefined ? paused : Promise.race([paused, markerCheck]))
    signal.throwIfAborted()
    if (ends.length === 0) break
    const position = sumOf(group.offsets)
    askedAt = clock.now()
    group = await readGroup(client, name, waiter, pauseMs)
    ends = unreached(group, ends)
    if (ends.length === 0 || waiter.givesUp?.(name, group, ends) === true) break
    if (sumOf(group.offsets) !== position || markerCheck !== undefined) continue
    stillPolls++
    // Ever more seldom, since it reads records: at the polls 1, 2, 4, 8 and so on.
    if ((stillPolls & (stillPolls - 1)) === 0) {
      markerCheck = withoutMarkers(task, ends).then((lower) => {
        ends = unreached(group, lowerOf(ends, lower))
        markerCheck = undefined
      })
      // The next pause throws its error, unless the wait is over by then.
      markerCheck.catch(() => {})
    } else if (stillPolls % RELIST_POLLS === 0) {
      const now = await listEnds(task, name, { inputs }, waiter)
      ends = unreached(group, lowerOf(ends, now))
    }
  }
  return group
}

/** Leaves out the ends that no longer exist. */
function lowerOf(ends: readonly InputEnd[], listed: readonly InputEnd[]): InputEnd[] {
  const before = new Map(ends.map((it) => [sourceName(it.topic, it.partition), it.offset ?? 0n]))
  return listed.flatMap((end) => {
    const offset = before.get(sourceName(end.topic, end.partition))
    if (offset === undefined) return []
    return (end.offset ?? 0n) < offset ? end : { ...end, offset }
  })
}
