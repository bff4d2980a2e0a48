// Records that a broker has taken for repeats of others, because the producer gave them the same sequence number.

import { partitionName } from '../tap/events.ts'
import { recordAt } from '../tap/final-logs.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import { type ApplicationEvidence, onceForEach } from './evidence.ts'
import type { SendAttempt } from './retries.ts'

/** A record that was acknowledged without being appended, and the one that had its number before. */
export interface Reuse extends SendAttempt {
  readonly earlier: SendAttempt
}

/** After a refusal a producer may give the number to another record, so only acknowledged ones count. */
export const reusedSequences: (evidence: ApplicationEvidence) => readonly Reuse[] = onceForEach(
  ({ history, logs }) => {
    const producers = new Map<string, { readonly sends: Send[]; next: number }>()
    return history.sends.all.flatMap((send) => {
      if (send.sequence < 0) return []
      const name = `${send.producer} ${partitionName(send)}`
      const producer = producers.get(name) ?? { sends: [], next: 0 }
      producers.set(name, producer)
      const before =
        isAcknowledged(send) && send.sequence < producer.next
          ? producer.sends.filter((each) => each.sequence === send.sequence)
          : []
      producer.sends.push(send)
      producer.next = Math.max(producer.next, send.sequence + send.records.length)
      const [log, baseOffset = -1] = [logs.of(send), send.result?.baseOffset]
      return send.records.flatMap((record, index): Reuse[] => {
        // Where the earlier send had no response, only the log tells which of the two was appended.
        const stored = log && recordAt(log, baseOffset + index)
        const first = before.find((each) => {
          const digest = each.records[index]?.digest ?? record.digest
          const isKept =
            stored === undefined
              ? isAcknowledged(each) && each.result?.baseOffset === baseOffset
              : stored.digest === digest
          return digest !== record.digest && isKept
        })
        const other = first?.records[index]
        if (first === undefined || other === undefined) return []
        return [
          {
            atMs: send.atMs,
            send,
            index,
            record,
            earlier: { atMs: first.atMs, send: first, index, record: other },
          },
        ]
      })
    })
  },
)
