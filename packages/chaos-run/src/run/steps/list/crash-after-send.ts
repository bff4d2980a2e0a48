// Finds a record that is sent again after a restart.
import { isForInput, isToTopic, sendsAt } from '../dangers.ts'
import { crash } from '../moments.ts'
import { sends } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const crashAfterSend: BatteryStep = {
  name: 'crash-after-send',
  summary: 'A crash just after a send.',
  needs: [sends],
  repeatsAlone: true,
  patterns: ['batch'],
  danger: {
    text: 'a crash came just after a send to the output',
    isPerInput: true,
    appliesTo: isToTopic,
    isMet: (at) => isForInput(at) && sendsAt(at).length > 0,
  },
  moments: (subject) => [crash(subject, 'send')],
}
