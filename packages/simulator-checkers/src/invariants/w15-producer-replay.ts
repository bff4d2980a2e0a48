// W15: a replica's producer state matches its log.
import type { Invariant } from './invariant.ts'
import type { ReopenedView } from './views.ts'

/** Sequences, epochs and open transactions in memory are those of the records, however they got there. */
export const producerReplay: Invariant = {
  id: 'W15',
  name: 'producer-replay',
  promise: 'the producer state of a replica matches the records in its log',
  watch: (scene, found) => ({
    sampled() {
      for (const view of scene.changedReplicas()) {
        const { broker, topic, partition } = view
        const reopened = scene.reopened(view)
        if (reopened === undefined || isTold(reopened)) continue
        const sentence =
          `broker ${broker} has producer state ${reopened.alive.producers} for ${topic}-${partition}, ` +
          `but the records in its log yield ${reopened.fromRecords}`
        found({ sentence, broker, topic, partition })
      }
    },
  }),
}

/** Only the replica still knows producers whose records were deleted, and where their transactions began. */
function isTold({ alive, fromRecords }: ReopenedView): boolean {
  if (alive.producers === fromRecords) return true
  if (alive.startOffset === 0) return false
  const entries = alive.producers.slice(1, -1).split(', ')
  const known = new Set([
    ...entries,
    ...entries.map((one) => afterDeletion(one, alive.startOffset)),
  ])
  const told = fromRecords.slice(1, -1).split(', ')
  return told.every((one) => one === '' || one.includes(' in a transaction') || known.has(one))
}

/** Of a producer whose last batch was deleted, a later marker still gives the epoch and the time. */
function afterDeletion(entry: string, startOffset: number): string {
  return entry.replace(/ to \d+ in \d+-(\d+) /, (batch, lastOffset) =>
    Number(lastOffset) < startOffset ? ' to -1 in -1--1 ' : batch,
  )
}
