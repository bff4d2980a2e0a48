// The fault `duplicate-event`: each feed writes a record, and writes it again when the application has finished it.
import { DUPLICATE_EVENT } from '../../../facts/duplicate-events.ts'
import { KINDS_MAX } from '../../../facts/record-kinds.ts'
import { untilIdle } from '../../inputs/single-inputs.ts'
import type { Performer } from './performer.ts'

export const duplicateEvent: Performer = {
  suits: ({ feeds }) => feeds.topics.length > 0,
  hitsAll: () => true,
  async perform(runner, _fault, fired) {
    const { applications, context, faults, feeds } = runner
    await faults.inTurn(async () => {
      if (!(await faults.awaitWork())) return
      const resume = applications.pauseInput()
      try {
        const kinds = Math.min(KINDS_MAX, Math.max(1, ...feeds.kinds.map(({ length }) => length)))
        for (let kind = 0; kind < kinds && !faults.closed.aborted; kind++) {
          // The record is new, since the duplicate of an earlier record could make up for its loss.
          feeds.feedUpTo(kind)
          feeds.burst('single')
          await untilIdle(runner, faults.closed)
          for (const topic of feeds.repeatLast()) {
            const text = `${DUPLICATE_EVENT}: the last record of ${topic} is written again`
            context.note({ type: 'fault', kind: DUPLICATE_EVENT, forMs: 0, text })
            fired(topic)
          }
          await untilIdle(runner, faults.closed)
        }
      } finally {
        resume()
      }
    })
    return true
  },
}
