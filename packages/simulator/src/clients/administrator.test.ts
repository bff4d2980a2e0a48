// How the admin client interprets responses.

import type { Caller, ClientParts } from '@actorlog/chaos/clients'
import { History } from '@actorlog/simulator-checkers/history'
import t from 'tap'
import { Administrator } from './administrator.ts'

/** Requests a topic with this response; returns whether it was created, and the recorded outcome. */
function making(topics: readonly { readonly errorCode: number }[]) {
  const history = new History(() => 0)
  const caller: Partial<Caller> = {
    call: (_broker, _api, _body, _options, ended) =>
      ended({ response: { topics }, apiVersion: 7 } as unknown as Parameters<typeof ended>[0]),
    anyBroker: () => 1,
  }
  const parts = { client: 1, caller } as unknown as ClientParts
  let made: boolean | undefined
  const request = { type: 'createTopic', topic: 'orders', partitions: 1, replicas: 1 } as const
  new Administrator(parts, history, 'W1').ask(request, (isDone) => {
    made = isDone
  })
  return [made, history.operations[0]?.outcome]
}

t.test('a topic is created only if the response names it without an error', async (t) => {
  t.same(making([{ errorCode: 0 }]), [true, 'ok'])
  t.same(making([{ errorCode: 36 }]), [false, 'fail'])
  t.same(making([]), [false, 'info'], 'unknown')
})

t.test('a throttle that is applied after its removal is removed again', async (t) => {
  const asked: { readonly value: unknown; readonly end: () => void }[] = []
  const caller: Partial<Caller> = {
    call: (_broker, _api, body, _options, ended) => {
      const { resources } = body(1) as unknown as Altered
      const value = resources[0]?.configs[0]?.value
      const response = { responses: [{ errorCode: 0 }] }
      const end = { response, apiVersion: 1 } as unknown as Parameters<typeof ended>[0]
      asked.push({ value, end: () => ended(end) })
    },
    anyBroker: () => 1,
  }
  const parts = { client: 1, caller } as unknown as ClientParts
  const administrator = new Administrator(parts, new History(() => 0), 'W1')
  for (const bytesPerSecond of [500, null])
    administrator.ask({ type: 'throttle', topic: 'orders', bytesPerSecond })
  for (const { end } of [...asked].reverse()) end()
  t.same(
    asked.map(({ value }) => value),
    ['500', null, null],
  )
})

interface Altered {
  readonly resources: readonly { readonly configs: readonly { readonly value: unknown }[] }[]
}
