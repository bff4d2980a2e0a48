// The inputs that an application writes for itself, as into a retry topic. No feed knows of them.
import type { ApplicationHistory } from '../../tap/application-history.ts'
import { isAcknowledged } from '../../tap/sends.ts'

/** Whether it reads a partition that it writes. */
export function hasOwnInputs(history: ApplicationHistory): boolean {
  return history.sends.all.some((send) => history.readsOf(send) !== undefined)
}

/** Whether it has committed all records that it has stored in the partitions that it reads. */
export function hasFinishedOwnInputs(history: ApplicationHistory): boolean {
  return history.reads.every((reads) => {
    const last = history.sends.all.findLast(
      (send) =>
        send.topic === reads.topic && send.partition === reads.partition && isAcknowledged(send),
    )
    if (last === undefined) return true
    return reads.commitOf((last.result?.baseOffset ?? 0) + last.records.length - 1) !== undefined
  })
}
