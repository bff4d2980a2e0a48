// What the share partitions of a broker read of its settings.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import t from 'tap'
import { viewOf } from '../api/fixtures/small-cluster.ts'
import { shareBroker } from './share-view.ts'

const MIB = 1024 * 1024

t.test('a share fetch has at most 128 MiB, whatever fetch.max.bytes allows', async (t) => {
  const boundWith = (bytes: number): number => {
    const fixed = new Map([['fetch.max.bytes', String(bytes)]])
    const settings = new BrokerSettings({ ...NO_LAYERS, fixed })
    return shareBroker(viewOf({ settings })).fetchBytesMax
  }
  t.equal(boundWith(2 * MIB), 2 * MIB)
  t.equal(boundWith(1024 * MIB), 128 * MIB)
})
