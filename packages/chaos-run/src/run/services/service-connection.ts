// What the faults make of one connection to a service. A proxy carries the bytes, over TCP or in a simulation.

import type { Peer } from '@actorlog/io-interfaces'
import type { Origin } from '../../tap/events.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { SKIPPED } from './protocols/protocol.ts'
import { Statements } from './protocols/statements.ts'
import { RoundTrips, type ServiceFate } from './services.ts'

/** What a proxy can do with the bytes that it has read. */
export interface Carrier {
  /** Passes them on, or others in their place. */
  pass(replacement?: Buffer): void
  /** Resets both sides. */
  cut(): void
  /** Responds in the place of an HTTP service, and closes the connection. */
  answer(status: number): void
}

/** Calls one method of the carrier for these bytes, now or later. */
export type Carry = (type: 'call' | 'response', bytes: Buffer, carrier: Carrier) => void

/** A process of this slot connects to a service. Undefined if the connection is to be reset at once. */
export function serviceConnection(
  { context, services, instances }: Pick<ApplicationRunner, 'context' | 'services' | 'instances'>,
  slot: number,
  service: string,
  peer: Peer,
): Carry | undefined {
  const known: Origin = { peer, instance: instances.lastIn(slot) }
  const origin = (): Origin => known
  if (services.rules.fateOf({ service, type: 'connect', origin })?.type === 'reset')
    return undefined
  const trips = new RoundTrips()
  const statements = new Statements()
  return (type, bytes, { pass: passOn, cut, answer }) => {
    const failing = type === 'call' ? statements.call(bytes) : undefined
    const usual = type === 'call' ? bytes : statements.response(bytes)
    const pass = (): void => passOn(usual)
    const delay = ({ ms, later }: Extract<ServiceFate, { type: 'delay' }>): void =>
      void (later === undefined ? context.world.later(ms, pass) : later(ms, pass))
    if (statements.isOpaque) services.opaque.add(service)
    for (const where of statements.skipped)
      services.skippedStatements.add(`${SKIPPED[where]} ${service}`)
    statements.skipped.clear()
    const event = {
      service,
      type,
      origin,
      hasStatement: failing !== undefined,
      size: bytes.length,
      isUncounted: statements.isHousekeeping || !trips.counts(type, bytes),
    }
    if (statements.isHousekeeping) {
      // A heartbeat meets an outage too, but is no call for an input.
      const fate = services.rules.fateOf(event)
      if (fate?.type === 'delay') return delay(fate)
      return fate?.type === 'reset' ? cut() : pass()
    }
    services.saw(event)
    if (type === 'call') services.calledAt(context.world.nowMs)
    if (type === 'call' && services.gate.takes(origin, (how) => (how === 'drop' ? cut() : pass())))
      return
    const fate = services.rules.fateOf(event)
    if (fate === undefined && type === 'response') services.respondedMs = context.world.nowMs
    if (fate === undefined) pass()
    else if (fate.type === 'delay') delay(fate)
    else if (fate.type === 'reset') cut()
    else if (fate.type === 'fail-statement') passOn(failing)
    else answer(fate.status)
  }
}
