// The reasons that need several brokers. `library/facts/refusals.test.ts` has the others, from a running broker.
import type { Uuid } from '@actorlog/bytes'
import { NO_LAYERS, topicConfig } from '@actorlog/config'
import { EMPTY_IMAGE, replay } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { unsentReason } from './unsent-reasons.ts'

t.test("too few replicas have the topic's own minimum as the reason", async (t) => {
  const topic = { type: 'topic', body: { name: 'orders', topicId: 'a' as Uuid } } as const
  const view = {
    image: replay(EMPTY_IMAGE, { records: [topic], endOffset: 1, epoch: 1 }),
    topicConfig: (name: string) =>
      topicConfig(new Map(name === 'orders' ? [['min.insync.replicas', '3']] : []), NO_LAYERS),
  }
  const { NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND } = errorCodes
  for (const errorCode of [NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND]) {
    const error = { errorCode, topic: 'orders', partition: 0, reason: undefined }
    t.equal(unsentReason(error, {}, view as never), 'min.insync.replicas is 3')
  }
})
