// The traffic between the application and the services of its scenario, as the proxies in front of them see it.

import type { PlannedFault } from '../../plan/plan.ts'
import { type Rule, Rules } from '../../world/hook.ts'
import type { Origin } from '../tap/events.ts'
import { Gate } from '../tap/gate.ts'

/** A new connection, or bytes on one. The protocol is unknown: whatever the service sends is a response. */
export interface ServiceEvent {
  readonly service: string
  readonly type: 'connect' | 'call' | 'response'
  origin(): Origin
}

/** What a fault makes of it. */
export type ServiceFate =
  | { readonly type: 'reset' }
  | { readonly type: 'answer'; readonly status: number }
  | { readonly type: 'delay'; readonly ms: number }

/** Where faults and proxies meet. */
export class Services {
  readonly rules: Rules<ServiceEvent, ServiceFate> = new Rules()
  /** For calls. */
  readonly gate: Gate = new Gate()
  /** How many reads of the proxies had a call. */
  calls = 0
  /** The services that have had one. */
  readonly called: Set<string> = new Set()

  get hasCalls(): boolean {
    return this.calls > 0
  }
}

/** The rule of `cut-service`, `slow-service` or `lose-service-response`. */
export function serviceRule(
  name: string,
  { params }: PlannedFault,
  fired: (where: string) => void,
): Rule<ServiceEvent, ServiceFate> {
  const { skip = 0, status } = params
  let [calls, responses] = [0, 0]
  return ({ service, type }) => {
    if ((params['service'] ?? service) !== service) return undefined
    if (name !== 'cut-service' && type !== 'response') return undefined
    if (name === 'cut-service' && type === 'response') return undefined
    if (name === 'lose-service-response' && ++responses % (Number(skip) + 1) !== 0) return undefined
    if (type === 'call' && ++calls <= Number(skip)) return undefined
    if (type === 'connect' && (status !== undefined || (skip !== 0 && calls <= Number(skip))))
      return undefined
    fired(service)
    if (status !== undefined) return { type: 'answer', status: Number(status) }
    return name === 'slow-service' ? { type: 'delay', ms: Number(params['ms']) } : { type: 'reset' }
  }
}
