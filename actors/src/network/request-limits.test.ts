// A request is read up to each limit, and refused just beyond it.
import { encodeRequest, readRequestHeader } from '@actorlog/protocol'
import { metadataApi } from '@actorlog/protocol/client'
import t from 'tap'
import { expectWithinLimits, requestReader } from './request-limits.ts'

function read(...groups: [count: number, length: number][]): void {
  const topics = groups.flatMap(([count, length]) =>
    new Array(count).fill({ name: 'x'.repeat(length) }),
  )
  const header = { apiVersion: 4, correlationId: 1, clientId: '' }
  const frame = Buffer.concat(
    encodeRequest(metadataApi, header, { topics, allowAutoTopicCreation: true }),
  )
  const reader = requestReader(frame.subarray(4))
  readRequestHeader(reader)
  metadataApi.request.decode(reader, 4)
  expectWithinLimits(reader, metadataApi.key)
}

t.test('entries, long strings, and both together', async (t) => {
  t.doesNotThrow(() => read([249_999, 1], [1, 249]))
  t.throws(() => read([250_001, 1]), /more than 250000 elements/)
  t.doesNotThrow(() => read([256, 16_001]))
  t.throws(() => read([257, 16_001]), /very long strings/)
  t.doesNotThrow(() => read([1, 16_001], [255, 1]))
  t.throws(() => read([1, 16_001], [256, 1]), /257 entries together/)
  t.doesNotThrow(() => read([1, 8192], [8191, 1]))
  t.throws(() => read([1, 8192], [8192, 1]), /8193 entries together with a string of 8192 bytes/)
})

t.test('tagged fields are limited since Kafka 4.4', async (t) => {
  // The count 10,001 as a varint, and room for that many fields.
  const section = Buffer.concat([Buffer.from([0x91, 0x4e]), Buffer.alloc(30_000)])
  t.equal(requestReader(section, '4.3').tagCount(), 10_001)
  t.throws(() => requestReader(section, '4.4').tagCount(), /more than 10000 tagged fields/)
})
