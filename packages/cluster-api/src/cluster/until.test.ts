// What waits for a cluster shares a signal with all else.

import { getEventListeners } from 'node:events'
import { type Client, nodeDoors } from '@actorlog/client'
import t from 'tap'
import { EventStreams } from './event-stream.ts'
import { AdminUntil } from './until.ts'

t.test('many waits and loops over events leave one listener on their signal', async (t) => {
  const stop = new AbortController()
  const { signal } = stop
  const admin = { describeTopics: () => Promise.resolve([]) }
  const client = { admin, doors: nodeDoors() } as unknown as Client
  const until = new AdminUntil({ client, brokers: 1, onChange: () => () => {} })
  const waits = Array.from({ length: 20 }, () => until.leader('orders', 0, { signal }))
  const streams = new EventStreams()
  const loops = Array.from({ length: 20 }, () => streams.open({ signal }))
  t.equal(getEventListeners(signal, 'abort').length, 1, 'Node warns from the eleventh on')
  stop.abort()
  for (const wait of waits) await t.rejects(wait, { name: 'AbortError' })
  for (const loop of loops) t.match(await loop.next(), { done: true })
  t.equal(getEventListeners(signal, 'abort').length, 0)
})
