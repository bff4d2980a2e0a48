// Refuses sends for longer than the clients with a limited number of retries go on.
import type { ScenarioFault } from '@actorlog/chaos/scenario'
import { isAcknowledged } from '../../../tap/sends.ts'
import { isToTopic, sendsAt } from '../dangers.ts'
import { moment } from '../moments.ts'
import { outputOf, sends } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const REFUSAL_MS = 15_000

/** `first` is the error for the first sends, if they get another. */
export function refusalOf(topic: string, first?: string): ScenarioFault {
  const params = { error: 'NOT_ENOUGH_REPLICAS', ...(first && { first }) }
  return { kind: 'refusal', target: { calls: { api: 'Produce', topic } }, params, for: REFUSAL_MS }
}

export const refusedSends: BatteryStep = {
  name: 'refused-sends',
  summary: 'Sends are refused for 15 s.',
  needs: [sends],
  isQuick: true,
  usualSeconds: 17,
  patterns: ['batch', 'partitions', 'key'],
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
    const first = output.isIdempotent ? 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' : undefined
    return [moment('refused sends', 15, refusalOf(output.topic, first))]
  },
}
