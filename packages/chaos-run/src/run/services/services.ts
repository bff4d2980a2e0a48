// The traffic between the application and the services of its scenario, as the proxies in front of them see it.

import type { PlannedFault } from '@actorlog/chaos/plan'
import type { World } from '@actorlog/chaos/world'
import { type Rule, Rules } from '@actorlog/chaos/world'
import type { Origin } from '../../tap/events.ts'
import { Gate } from '../../tap/gate.ts'
import { postgres } from './protocols/postgres.ts'

/** A new connection, or bytes on one. The protocol is unknown: whatever the service sends is a response. */
export interface ServiceEvent {
  readonly service: string
  readonly type: 'connect' | 'call' | 'response'
  /** The bytes belong to a login, or continue a call or a response that has begun. */
  readonly isUncounted?: boolean
  /** The call has a statement that its database can be made to refuse. */
  readonly hasStatement?: boolean
  /** How many bytes. */
  readonly size?: number
  origin(): Origin
}

/** A poll that finds nothing: its round trips, its interval, and the sizes of its messages. */
export interface Poll {
  readonly calls: number
  readonly everyMs: number
  readonly sizes: ReadonlySet<string>
}

/** What a fault makes of it. */
export type ServiceFate =
  | { readonly type: 'reset' }
  | { readonly type: 'fail-statement' }
  | { readonly type: 'answer'; readonly status: number }
  /** `later` is a timer that ends early when its fault is healed. */
  | { readonly type: 'delay'; readonly ms: number; readonly later?: World['later'] }

/** Where faults and proxies meet. */
export class Services {
  readonly rules: Rules<ServiceEvent, ServiceFate> = new Rules()
  /** For calls. */
  readonly gate: Gate = new Gate()
  /** How many reads of the proxies had a call. */
  calls = 0
  /** How many calls have had a response, without those of logins. */
  roundTrips = 0
  /** The longest time without a call, up to the last one. */
  silenceMs = 0
  #calledMs = 0
  /** When a response last got through. */
  respondedMs = 0
  /** How many round trips the application makes for one input, once the run without faults has shown that. */
  callsPerInput = 0
  /** The same for each kind of record, if the feeds have several. */
  callsByKind: readonly number[] = []
  /** How long the first of them may take to come. */
  firstCallMs = 0
  /** That of an application that calls a service without any input. */
  poll: Poll | undefined
  /** Without faults, the longest time from an input or a response to the next response. */
  unpromptedMs = 0
  /** The services to which it opens a connection for each input, so that their logins are among its calls. */
  readonly connectedPerInput: Set<string> = new Set()
  /** The services that have had a call. */
  readonly called: Set<string> = new Set()
  /** One of those calls has had a statement that can be made to fail. */
  hasStatements = false
  /** The databases that have had an encrypted or compressed connection. */
  readonly opaque: Set<string> = new Set()
  /** Where statements could not have been made to fail: `within the transactions of DB`. */
  readonly skippedStatements: Set<string> = new Set()

  forgetCalled(): void {
    this.called.clear()
    this.skippedStatements.clear()
    this.hasStatements = false
  }

  get hasCalls(): boolean {
    return this.calls > 0
  }

  calledAt(nowMs: number): void {
    this.silenceMs = Math.max(this.silenceMs, nowMs - this.#calledMs)
    this.#calledMs = nowMs
  }

  /** A proxy has read bytes. */
  saw({ service, type, isUncounted, hasStatement = false }: ServiceEvent): void {
    if (type === 'response' && !isUncounted) this.roundTrips += 1
    if (type !== 'call') return
    this.calls += 1
    this.called.add(service)
    this.hasStatements ||= hasStatement
  }
}

/** ReadyForQuery, without its last byte. */
const POSTGRES_READY = '5a00000005'

/**
 * Divides the bytes of one connection into round trips. Only the login of PostgreSQL without TLS is recognized. That of
 * any other service counts as calls.
 */
export class RoundTrips {
  #state: 'new' | 'login' | 'idle' | 'called' = 'new'

  /** Whether these bytes begin a call or its response. */
  counts(type: 'call' | 'response', bytes: Buffer): boolean {
    const before = this.#state
    if (before === 'new' && type === 'call' && postgres.recognizes(bytes)) this.#state = 'login'
    else if (before !== 'login') this.#state = type === 'call' ? 'called' : 'idle'
    else if (type === 'response') {
      const isEncrypted = bytes.length === 1 && bytes.toString() !== 'N'
      const isReady = bytes.subarray(-6, -1).toString('hex') === POSTGRES_READY
      if (isEncrypted || isReady) this.#state = 'idle'
    }
    return (before === 'called') !== (this.#state === 'called')
  }
}

/** The rule of `fail-service-statement`, which acts once. */
function statementRule(
  params: PlannedFault['params'],
  fired: (where: string) => void,
): Rule<ServiceEvent, ServiceFate> {
  let [calls, hasFired] = [0, false]
  return ({ service, type, isUncounted, hasStatement }) => {
    if (hasFired || type !== 'call' || (params['service'] ?? service) !== service) return undefined
    if (!isUncounted) calls += 1
    if (!hasStatement || calls <= Number(params['skip'])) return undefined
    hasFired = true
    fired(service)
    return { type: 'fail-statement' }
  }
}

/** The rule of a fault of services. `isWork` chooses a connection to slow alone, so that no empty poll takes it. */
export function serviceRule(
  name: string,
  { params }: PlannedFault,
  fired: (where: string) => void,
  isWork: (event: ServiceEvent) => boolean = () => true,
): Rule<ServiceEvent, ServiceFate> {
  if (name === 'fail-service-statement') return statementRule(params, fired)
  const { skip = 0, status, connections } = params
  const slowed = new Set<Origin>()
  let [calls, responses] = [0, 0]
  const working = new WeakSet<Origin>()
  return (event) => {
    const { service, type, isUncounted, origin } = event
    if ((params['service'] ?? service) !== service) return undefined
    if (connections !== undefined && isWork(event)) working.add(origin())
    if (name !== 'cut-service' && type !== 'response') return undefined
    if (name === 'cut-service' && type === 'response') return undefined
    if (name === 'lose-service-response' && (isUncounted || ++responses % (Number(skip) + 1) !== 0))
      return undefined
    if (type === 'call' && !isUncounted) calls += 1
    if (type === 'call' && skip !== 0 && calls <= Number(skip)) return undefined
    if (type === 'connect' && (status !== undefined || (skip !== 0 && calls <= Number(skip))))
      return undefined
    if (connections !== undefined) {
      if (!isUncounted && working.has(origin()) && slowed.size < Number(connections))
        slowed.add(origin())
      if (!slowed.has(origin())) return undefined
    }
    fired(service)
    if (status !== undefined) return { type: 'answer', status: Number(status) }
    return name === 'slow-service' ? { type: 'delay', ms: Number(params['ms']) } : { type: 'reset' }
  }
}
