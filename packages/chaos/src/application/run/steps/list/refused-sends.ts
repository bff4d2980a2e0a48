// Refuses sends for longer than the clients with a limited number of retries go on.
import { isAcknowledged } from '../../../tap/sends.ts'
import { isToTopic, sendsAt } from '../dangers.ts'
import { moment } from '../moments.ts'
import { outputOf, sends } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const refusedSends: BatteryStep = {
  name: 'refused-sends',
  summary: 'Sends are refused for 15 s.',
  needs: [sends],
  danger: {
    text: 'a send to the output was refused',
    appliesTo: isToTopic,
    isMet: (at) => sendsAt(at).some((send) => !isAcknowledged(send)),
  },
  aimedAt: (fault, path) =>
    isToTopic(path) ? { ...fault, target: { calls: { api: 'Produce', topic: path.to } } } : fault,
  moments(subject) {
    const output = outputOf(subject)
    if (output === undefined) return []
    // As when replicas really drop out, the first sends are stored before they fail: an idempotent producer that gives
    // those up must not use their sequence numbers again. For any other, that would hide that it has given them up.
    const first = output.isIdempotent && { first: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' }
    const target = { calls: { api: 'Produce', topic: output.topic } }
    const params = { error: 'NOT_ENOUGH_REPLICAS', ...first }
    return [moment('refused sends', 15, { kind: 'refusal', target, params, for: 15_000 })]
  },
}
