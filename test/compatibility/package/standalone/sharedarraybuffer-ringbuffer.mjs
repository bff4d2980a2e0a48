// The ring buffer, installed alone.
import assert from 'node:assert/strict'
import {
  Consumer,
  createRing,
  createStateWord,
  Producer,
  Waker,
} from 'sharedarraybuffer-ringbuffer'

const ring = createRing({ capacityBytes: 4096 })
const producer = new Producer(ring, { waker: new Waker(createStateWord(), 0) })
producer.doubles[producer.claim(8) >> 3] = 9.5
producer.commit()
producer.publish()
const consumer = new Consumer(ring)
const received = []
consumer.poll((offset) => void received.push(consumer.doubles[offset >> 3]), 16)
assert.deepEqual(received, [9.5])
