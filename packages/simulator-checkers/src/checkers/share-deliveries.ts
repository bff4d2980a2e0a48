// What members of share groups did with each record, for the checkers of share groups.

import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type {
  AcknowledgeOperation,
  AcquiredRecord,
  AcquireOperation,
} from '../history/share-operations.ts'
import type { Evidence } from './checker.ts'
import { haveDisksCorrupted, isDamaged } from './excuses.ts'
import { nameOf } from './ledger.ts'

const SHARE_STATE_TOPIC = '__share_group_state'

/** One record in one group. */
export interface Deliveries {
  readonly group: string
  readonly record: AcquiredRecord
  /** In the order of the calls. */
  readonly acquisitions: AcquireOperation[]
  readonly acknowledgements: { readonly type: string; readonly operation: AcknowledgeOperation }[]
}

/** The key of a record in `deliveriesOf`. The value is part of it, since faults may give an offset another record. */
export function deliveryKey(group: string, record: Omit<AcquiredRecord, 'deliveryCount'>): string {
  return `${group} ${nameOf(record)} ${record.offset} ${record.value}`
}

/** All records that were delivered; none if faults may have taken the groups' state from every disk. */
export function deliveriesOf(evidence: Evidence): Map<string, Deliveries> {
  const all = new Map<string, Deliveries>()
  if (mayHaveLostState(evidence)) return all
  for (const one of evidence.operations) {
    if (one.f === 'acquire') {
      for (const record of one.records) {
        if (record.value === undefined || isDamaged(evidence, record)) continue
        const key = deliveryKey(one.group, record)
        const known = all.get(key) ?? {
          group: one.group,
          record,
          acquisitions: [],
          acknowledgements: [],
        }
        known.acquisitions.push(one)
        all.set(key, known)
      }
    } else if (one.f === 'acknowledge') {
      for (const record of one.records) {
        all
          .get(deliveryKey(one.group, record))
          ?.acknowledgements.push({ type: record.type, operation: one })
      }
    }
  }
  return all
}

/** A group that has lost its own record initializes its partitions again. */
function mayHaveLostState(evidence: Evidence): boolean {
  const isLost = evidence.excused.some(
    ({ topic }) => topic === SHARE_STATE_TOPIC || topic === OFFSETS_TOPIC,
  )
  return isLost || haveDisksCorrupted(evidence, evidence.endedAtUs)
}
