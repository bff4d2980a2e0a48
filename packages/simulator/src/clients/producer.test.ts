// Ordering in an idempotent producer: a broker without producer state accepts any sequence as the first one.

import type { CallEnd, Caller, ClientParts } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import { initProducerIdApi } from '@actorlog/protocol/client'
import { History } from '@actorlog/simulator-checkers/history'
import t from 'tap'
import { Producer, type ProducerOptions } from './producer.ts'

const options: ProducerOptions = {
  workload: 'W1',
  acks: -1,
  isIdempotent: true,
  codec: 'none',
  inFlightMax: 5,
  valueBytes: 10,
  requestMs: 1_000,
  deliveryMs: 10_000,
  retryMs: 100,
}

/** A cluster of one broker that answers on request. */
function made() {
  const asked: ((end: CallEnd<unknown>) => void)[] = []
  let learnt = () => {}
  const caller = {
    call: (_broker, api, _body, _options, ended) => {
      const answer = { errorCode: 0, producerId: 7, producerEpoch: 0 }
      if (api.key === initProducerIdApi.key)
        ended({ response: answer, apiVersion: 4 } as unknown as Parameters<typeof ended>[0])
      else asked.push(ended as (end: CallEnd<unknown>) => void)
    },
    anyBroker: () => 1,
    leaderOf: () => 1,
    leaderEpochOf: () => 0,
    partitionCountOf: () => 1,
    topicIdOf: () => undefined,
    refresh: () => {},
    onMetadata: (listener) => {
      learnt = () => listener({ broker: 1, controller: 1, living: [1], partitions: [] })
      return () => {}
    },
    close: () => {},
  } as Caller
  const clock = { now: () => 0, timestamp: () => 0 }
  const doors = { clock, timer: () => () => {} } as unknown as ClientParts['doors']
  const parts: ClientParts = { client: 1, doors, caller, onCrash: () => {} }
  const producer = new Producer(parts, new History(() => 0), options)
  learnt()
  function answer(baseOffset: number): void {
    const partitionResponses = [{ index: 0, errorCode: errorCodes.NONE, baseOffset }]
    asked.shift()?.({ response: { responses: [{ partitionResponses }] }, apiVersion: 9 })
  }
  return { producer, asked, answer }
}

t.test('a new session has one batch in flight until the first acknowledgement', async (t) => {
  const { producer, asked, answer } = made()
  for (let at = 0; at < 8; at++) producer.send(at, 'orders', 0, [`v${at}`])
  t.equal(asked.length, 1, 'a second one might overtake it')
  answer(0)
  t.equal(asked.length, options.inFlightMax, 'now the broker enforces the order')
})
