// The broker's view of its cluster does not grow with deleted topics.
import { NO_LAYERS } from '@actorlog/config'
import { EMPTY_IMAGE, type MetadataRecord, replay } from '@actorlog/metadata'
import t from 'tap'
import type { Rooms } from '../protocols/rooms.ts'
import { LiveView } from './live-view.ts'

const options = { brokerId: 1, clusterId: 'c', listenerName: 'PLAINTEXT', fixed: NO_LAYERS.fixed }
const id = (name: string) => `${name}Qg6Xk1ISsiUSXLWmeHnDg`.slice(0, 22)
const after = (image: typeof EMPTY_IMAGE, ...records: MetadataRecord[]) => {
  return replay(image, { records, endOffset: image.endOffset + 1, epoch: 1 })
}
const topic = (name: string): MetadataRecord => {
  return { type: 'topic', body: { name, topicId: id(name) } }
}

t.test('cached topic configs are dropped with their topic', async (t) => {
  const view = new LiveView(options, {} as never, {} as Rooms)
  const both = after(EMPTY_IMAGE, topic('a'), topic('b'))
  view.show(both)
  const [a, b] = [view.topicConfig('a'), view.topicConfig('b')]
  view.show(after(both, { type: 'removeTopic', body: { topicId: id('a') } }))
  t.not(view.topicConfig('a'), a)
  t.equal(view.topicConfig('b'), b)
})

t.test('an internal topic is new from the image that brings it', async (t) => {
  const time = { now: 5 }
  const view = new LiveView(options, time as never, {} as Rooms)
  view.show(after(EMPTY_IMAGE, topic('__transaction_state')))
  view.show(after(view.image, topic('__consumer_offsets'), topic('a')))
  time.now = 9
  view.show(after(view.image, topic('b')))
  t.same([...view.createdAt], [['__consumer_offsets', 5]])
})
