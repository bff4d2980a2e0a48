// Ends a pause when another instance has taken over the records that the paused instance holds.
import type { Fetched, PartitionReads } from '../../../tap/reads.ts'
import { expire } from '../../runner/group-members.ts'
import type { ApplicationRunner } from '../../runner/runner.ts'

/** The other instance may commit by a timer, or wait for a lock of the paused instance. */
const WORK_MS = 1_500
/** For the paused instance to learn that it is no member any more. */
const REJOIN_MS = 15_000

/** The last fetches of an instance before a span, whose records another instance has got within that span. */
export function takenOver(
  all: readonly PartitionReads[],
  instance: number | undefined,
  fromMs: number,
  toMs: number,
): { readonly reads: PartitionReads; readonly held: Fetched }[] {
  return all.flatMap((reads) => {
    const held = reads.fetches.findLast((it) => it.instance === instance && it.atMs <= fromMs)
    const later = reads.fetches.filter(
      (it) => it.instance !== instance && it.atMs > fromMs && it.atMs <= toMs,
    )
    return held && later.some(({ from }) => from < held.to) ? { reads, held } : []
  })
}

/** Removes the instance that has just been paused from its groups, as its session timeout would. */
export async function awaitTakeover(runner: ApplicationRunner): Promise<void> {
  const { context, instances, faults, applications } = runner
  const { history, waits, world } = context
  const pause = history.events.findLast(({ type }) => type === 'paused')
  if (pause?.type !== 'paused') return
  const { instance, atMs, forMs = 0 } = pause
  const until = (isOver: () => boolean, ms: number): Promise<boolean> =>
    waits.until(isOver, Math.min(ms, atMs + forMs - world.nowMs), faults.closed)
  const ownerOf = ({ fetches }: PartitionReads): number | undefined => fetches.at(-1)?.instance
  const owned = history.reads.filter((reads) => ownerOf(reads) === instance)
  const taken = (): ReturnType<typeof takenOver> => takenOver(owned, instance, atMs, world.nowMs)
  await expire(context, (owner) => owner === instance)
  await until(() => taken().length > 0 || owned.every((it) => ownerOf(it) !== instance), forMs)
  await until(
    () => taken().every(({ reads, held }) => reads.commitOf(held.to - 1)),
    applications.times.workMs(WORK_MS),
  )
  for (const [id, member] of history.members)
    if (member.instance === instance) history.members.delete(id)
  const paused = instances.running.find(({ number }) => number === instance)
  if (paused === undefined) return
  instances.resume(paused)
  const isBack = (): boolean =>
    !instances.running.includes(paused) ||
    [...history.members.values()].some((member) => member.instance === instance)
  await waits.until(isBack, REJOIN_MS, faults.closed)
}
