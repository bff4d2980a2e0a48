// Finds offsets that expire, and work that fails in large batches.
import { beforeWork, isFromTopic } from '../dangers.ts'
import { moment, own } from '../moments.ts'
import { commits, reads } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const backlog: BatteryStep = {
  name: 'backlog',
  summary: '[A day passes](chaos-run.md#expiry) after a crash, and 200 records wait.',
  needs: [reads],
  danger: beforeWork('a new process got the records that had waited', isFromTopic),
  moments(subject) {
    const hasOffsets = commits(subject) === undefined
    const fault = hasOffsets
      ? own(subject, 'expiry', { of: 'offsets' })
      : { ...own(subject, 'crash-client'), after: 'backlog' as const }
    return [moment('a backlog after a crash', 2, fault)]
  },
}
