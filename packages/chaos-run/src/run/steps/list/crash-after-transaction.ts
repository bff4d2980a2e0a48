// Finds work that is left outside its transaction.
import { isForInput, isUsual } from '../dangers.ts'
import { crash } from '../moments.ts'
import { transacts } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const crashAfterTransaction: BatteryStep = {
  name: 'crash-after-transaction',
  summary: 'A crash just after the commit of a transaction.',
  needs: [transacts],
  repeatsAlone: true,
  isQuick: true,
  patterns: ['batch', 'partitions', 'topics'],
  danger: {
    text: 'a crash came just after the transaction for an input',
    isPerInput: true,
    appliesTo: isUsual,
    isMet: isForInput,
  },
  moments: (subject) => [crash(subject, 'transaction')],
}
