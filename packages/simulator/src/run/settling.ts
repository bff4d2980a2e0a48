// The end of the faults: everything is healed, or a majority is and the rest stays broken. Clients continue for a
// while, then they rest. Whatever is unhealthy after the time that the plan allows is a finding.

import type { PartitionView } from '@actorlog/chaos/world'
import type { RunningWorkload } from '../workloads/index.ts'
import type { SimWorld } from '../world/sim-world.ts'
import { pass, passUntil } from './time.ts'

/** Once the cluster is healthy, every client has learned the current leaders by this time. */
const NEWS_MS = 3_000
/** By then an answer lost during the faults has been noticed: a client's timeout covers everything queued behind it. */
const MISSED_MS = 5_000
/** How long clients then work undisturbed. */
const CALM_MS = 5_000
/** The longest time for which a disk may block a broker, or a pause a client, after the faults. */
const HELD_UP_MS_MAX = 600_000
const US_PER_MS = 1_000

/** The result. */
export interface Settled {
  /** When the faults ended. */
  readonly healedAtUs: number
  /** From here on, all liveness promises must hold. */
  readonly wellAtUs: number
  /** What is still unhealthy, in words. */
  readonly unsettled: readonly string[]
}

/** The conditions for a healthy cluster. */
export interface SettleOptions {
  /** Brokers that must be healthy. */
  readonly core: ReadonlySet<number>
  readonly withinMs: number
  /** What is wrong with the cluster, in words. */
  readonly unwell: () => readonly string[]
  /** Called when nothing is wrong any more: fewer checks are needed from then on. */
  readonly calmed: () => void
  /** Whether the core alone can accept writes to this partition. */
  readonly isWritable: (partition: PartitionView) => boolean
}

/** Lets time pass until the cluster is healthy, twice: with clients at work, and without. */
export async function settle(
  world: SimWorld,
  workloads: readonly RunningWorkload[],
  { core, withinMs, unwell, calmed, isWritable }: SettleOptions,
): Promise<Settled> {
  const { system, kernel, processes, disks, clients } = world
  for (const workload of workloads) workload.calm()
  await pass(system, system.nowMs)
  // Healing is only complete when no broker waits for a slow disk, and no client is paused.
  const isFree = () =>
    !clients.isAnyPaused &&
    ![...core].some((broker) => processes.isHeldUp(broker) || disks.isHeldUp(broker))
  await passUntil(system, system.nowMs + HELD_UP_MS_MAX, isFree)
  const healedAtUs = kernel.nowUs
  const isWell = (): boolean => {
    wake(world, core)
    return unwell().length === 0
  }
  const untilMs = system.nowMs + withinMs
  // A recent problem may not have been noticed yet: the cluster is healthy if it still is once the news has spread.
  let wasWell = false
  while (!wasWell && system.nowMs < untilMs && (await passUntil(system, untilMs, isWell))) {
    calmed()
    const sinceMs = (kernel.nowUs - healedAtUs) / US_PER_MS
    await pass(system, system.nowMs + Math.max(NEWS_MS, MISSED_MS + NEWS_MS - sinceMs))
    wasWell = isWell()
  }
  const wellAtUs = kernel.nowUs
  if (wasWell) await pass(system, system.nowMs + CALM_MS)
  for (const workload of workloads) workload.hold()
  const unsettled = (): readonly string[] => {
    // Clients of an unhealthy cluster, or of a partition that lacks replicas in the core, never become quiet.
    const canWork = wasWell && world.cluster.partitions().every(isWritable)
    return [...unwell(), ...(canWork ? workloads.flatMap((each) => each.unsettled()) : [])]
  }
  const isOver = (): boolean => isWell() && unsettled().length === 0
  for (let leftMs = wasWell ? withinMs : 0; leftMs > 0;) {
    const fromUs = kernel.nowUs
    if (await passUntil(system, system.nowMs + leftMs, isOver)) break
    const progressUs = Math.max(0, ...workloads.map((each) => each.progressAtUs?.() ?? 0))
    leftMs =
      progressUs > fromUs ? withinMs - Math.floor((kernel.nowUs - progressUs) / US_PER_MS) : 0
  }
  return { healedAtUs, wellAtUs, unsettled: unsettled() }
}

/** Restarts brokers that have died again, and resumes those that a healed fault had paused. */
function wake({ processes }: SimWorld, core: ReadonlySet<number>): void {
  for (const broker of core) {
    if (processes.state(broker) === 'down') processes.start(broker)
    if (processes.state(broker) === 'paused') processes.resume(broker)
  }
}
