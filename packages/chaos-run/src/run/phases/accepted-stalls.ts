// Restarts an application that is stuck in a way that the user has accepted, so that the run can go on.

import type { Plan } from '@actorlog/chaos/plan'
import { knownBugOf } from '../../checks/known-bugs.ts'
import { answerStep } from '../../checks/remedies.ts'
import type { PartitionReads } from '../../tap/reads.ts'
import type { ApplicationRunner } from '../runner/runner.ts'

const CHECK = 'consumer-stalled'
const LOOK_MS = 1_000
/** A client that has not gone on for so long after the cause of a known bug has that bug. */
const KNOWN_MS = 8_000
/** Of `heal.within`: less than it takes for the run to call the consumer stuck. */
const STALL_SHARE = 0.6
/** A stall that so many restarts do not end is judged as usual. */
const RESTARTS_MAX = 10

/** Runs until the run is over. */
export async function restartAcceptedStalls(
  { context, instances, feeds }: ApplicationRunner,
  { accept = [], healing }: Plan,
): Promise<void> {
  const { history, waits, world } = context
  const progress = new Map<PartitionReads, { readonly done: number; readonly atMs: number }>()
  for (let restarts = 0; restarts < RESTARTS_MAX && (await waits.sleep(LOOK_MS));) {
    const startedMs = instances.running.at(-1)?.startedAtMs ?? world.nowMs
    for (const { reads, done, endOffset } of feeds.partitions)
      if (progress.get(reads)?.done !== done || done >= endOffset)
        progress.set(reads, { done, atMs: world.nowMs })
    const { answers, unsentOffsets = [] } = history.protocol
    const unheeded = [...answers.values()]
      .map(answerStep)
      .concat(unsentOffsets)
      .filter(({ atMs }) => atMs > startedMs && world.nowMs - atMs >= KNOWN_MS)
    const isStalled = [...progress.values()].some(
      ({ atMs }) => world.nowMs - Math.max(atMs, startedMs) >= STALL_SHARE * healing.withinMs,
    )
    const accepted = [knownBugOf(history, CHECK, unheeded)?.name, isStalled && CHECK]
      .flatMap((name) => name || [])
      .find((name) => accept.includes(name))
    if (accepted === undefined) continue
    restarts += 1
    const text = `so that it resumes, since ${accepted} is accepted`
    for (const each of instances.running) instances.crash(each, { text, accepted }, 0)
  }
}
