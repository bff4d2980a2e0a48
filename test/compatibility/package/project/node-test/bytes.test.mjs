// Node's assertions and snapshots take consumed bytes for a Uint8Array.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inspect } from 'node:util'
import { useCluster } from 'actorlog/test'
import { consumedBytes } from '../consumed-bytes.cjs'

const cluster = useCluster({ brokers: 1 })

test('consumed bytes equal a Uint8Array, and give their text', async () => {
  const all = await consumedBytes(cluster)
  assert.equal(all.length, 6)
  for (const { bytes, text, plain } of all) {
    assert.equal(bytes.toString(), text)
    assert.deepStrictEqual(bytes, plain)
    assert.deepStrictEqual(plain, bytes)
    assert.partialDeepStrictEqual({ bytes, text }, { bytes: plain })
    assert.notDeepStrictEqual(bytes, plain.toReversed())
    assert.equal(inspect(bytes), inspect(plain))
    // The text of a snapshot.
    assert.equal(JSON.stringify(bytes), JSON.stringify(plain))
  }
})
