// Finds an application that exits without finishing its work.
import { isAmidBatch, isUsual } from '../dangers.ts'
import { moment, own } from '../moments.ts'
import type { BatteryStep } from '../step.ts'

export const deployment: BatteryStep = {
  name: 'deployment',
  summary: 'SIGTERM amid a batch, and a new process.',
  needs: [],
  repeatsAlone: true,
  isQuick: true,
  patterns: ['batch', 'partitions'],
  danger: {
    text: 'SIGTERM came while inputs were received and not yet finished',
    isPerInput: true,
    appliesTo: isUsual,
    isMet: isAmidBatch,
  },
  moments: (subject) => [moment('a deployment', 1, own(subject, 'deployment'))],
}
