// An administrator who throttles the copying of out-of-sync replicas (KIP-73), and lifts the limit again: otherwise
// they might never catch up.

import type { AdminRequest } from '@actorlog/chaos/world'
import { incrementalAlterConfigsApi } from '@actorlog/protocol/client'
import type { Administrator } from './administrator.ts'
import type { Asking, PassingChanges } from './passing-changes.ts'

/** Sets the limit, or lifts it. */
export type ThrottleRequest = Extract<AdminRequest, { readonly type: 'throttle' }>

const [TOPIC, BROKER] = [2, 4]
const [SET, DELETE] = [0, 1]
const ALL = ''
const SIDES = ['leader', 'follower']

/** Limits the replicas of one topic at a time, on all brokers. */
export class Throttles {
  readonly #administrator: Administrator
  readonly #changes: PassingChanges

  constructor(administrator: Administrator, changes: PassingChanges) {
    this.#administrator = administrator
    this.#changes = changes
  }

  ask(request: ThrottleRequest): void {
    const lifting = this.#asking({ ...request, bytesPerSecond: null })
    if (request.bytesPerSecond === null) this.#changes.end(request.type, lifting)
    else this.#changes.begin(request.type, this.#asking(request), lifting)
  }

  #asking(request: ThrottleRequest): Asking {
    const { topic, bytesPerSecond } = request
    const isSet = bytesPerSecond !== null
    const configOperation = isSet ? SET : DELETE
    const settings = (name: string, value: string) =>
      SIDES.map((side) => {
        return { name: `${side}.${name}`, configOperation, value: isSet ? value : null }
      })
    const rates = settings('replication.throttled.rate', String(bytesPerSecond))
    const replicas = settings('replication.throttled.replicas', '*')
    const resources = [
      { resourceType: BROKER, resourceName: ALL, configs: rates },
      { resourceType: TOPIC, resourceName: topic, configs: replicas },
    ]
    // The same field as in other requests that change a topic's settings.
    const values = Object.fromEntries(replicas.map(({ name, value }) => [name, value]))
    return (ended) =>
      this.#administrator.call(
        incrementalAlterConfigsApi,
        () => ({ resources, validateOnly: false }),
        { ...request, values },
        ({ responses }) => responses,
        ended,
      )
  }
}
