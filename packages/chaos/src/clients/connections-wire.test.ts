// One connection to a broker that answers on request: ordering and timeouts.
import type { ClientDoors } from '@actorlog/client'
import type { Receiver, Socket } from '@actorlog/io-interfaces'
import { encodeResponse } from '@actorlog/protocol'
import { apiVersionsApi, heartbeatApi } from '@actorlog/protocol/client'
import t from 'tap'
import { Wire } from './connections-wire.ts'

const VERSION = 4
const BODY = { groupId: 'g', generationId: 1, memberId: 'm' }
const NOT_THROTTLED = { errorCode: 0, throttleTimeMs: 0 }

/** An open connection with manual time; timers fire in order. */
function opened() {
  let now = 0
  const timers: { readonly atMs: number; readonly due: () => void }[] = []
  let receiver: Receiver | undefined
  const socket = {
    start: (own: Receiver) => {
      receiver = own
    },
    write: () => {},
    destroy: () => {},
  } as unknown as Socket
  const doors = {
    timer: (afterMs: number, due: () => void) => {
      const timer = { atMs: now + afterMs, due }
      timers.push(timer)
      return () => void (timers.includes(timer) && timers.splice(timers.indexOf(timer), 1))
    },
    sockets: {
      connect: (_to: unknown, { connected }: { connected(socket: Socket): void }) =>
        connected(socket),
    },
  } as unknown as ClientDoors
  const options = {
    address: { host: 'a', port: 1 },
    clientId: 'c',
    dialect: 'newest',
    sent: () => {},
  } as const
  const wire = new Wire(doors, options, () => {})
  function receive(parts: readonly Uint8Array[]): void {
    for (const part of parts) {
      receiver?.buffer().set(part)
      receiver?.received(part.length)
    }
  }
  const apiKeys = [{ apiKey: heartbeatApi.key, minVersion: 0, maxVersion: VERSION }]
  const agreed = { errorCode: 0, apiKeys, throttleTimeMs: 0 }
  receive(encodeResponse(apiVersionsApi, { apiVersion: 3, correlationId: 0 }, agreed))
  const ends: string[] = []
  return {
    ends,
    ask(name: string, timeoutMs: number, versionMin?: number): void {
      wire.call(
        heartbeatApi as never,
        () => BODY,
        { timeoutMs, versionMin },
        (end) => {
          ends.push(`${name} ${'failure' in end ? end.failure : 'answered'} at ${now}`)
        },
      )
    },
    answer(correlationId: number): void {
      receive(encodeResponse(heartbeatApi, { apiVersion: VERSION, correlationId }, NOT_THROTTLED))
    },
    pass(untilMs: number): void {
      for (;;) {
        const next = timers.sort((one, other) => one.atMs - other.atMs)[0]
        if (next === undefined || next.atMs > untilMs) break
        timers.shift()
        now = next.atMs
        next.due()
      }
      now = untilMs
    },
  }
}

t.test('a request does not time out while it waits for earlier responses', async (t) => {
  const { ask, answer, pass, ends } = opened()
  ask('first', 5_000)
  ask('second', 2_000)
  pass(4_000)
  t.same(ends, [], 'responses arrive in the order of the requests')
  answer(1)
  pass(5_500)
  answer(2)
  t.same(ends, ['first answered at 4000', 'second answered at 5500'])
})

t.test('a request that times out closes the connection', async (t) => {
  const { ask, pass, ends } = opened()
  ask('first', 3_000)
  ask('second', 2_000)
  pass(9_000)
  t.same(ends, ['first timedOut at 3000', 'second disconnected at 3000'])
})

t.test('a call is not sent in a version that cannot express it', async (t) => {
  const { ask, answer, ends } = opened()
  ask('offered', 5_000, VERSION)
  answer(1)
  ask('too new', 5_000, VERSION + 1)
  t.same(ends, ['offered answered at 0', 'too new unsent at 0'])
})
