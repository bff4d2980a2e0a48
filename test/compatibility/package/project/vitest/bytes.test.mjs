// Vitest's matchers and snapshots take consumed bytes for a Uint8Array.
import { useCluster } from 'actorlog/test'
import { expect, test } from 'vitest'
import { consumedBytes } from '../consumed-bytes.cjs'

const cluster = useCluster({ brokers: 1 })

test('consumed bytes equal a Uint8Array, and give their text', async () => {
  const all = await consumedBytes(cluster)
  expect(all).toHaveLength(6)
  for (const { bytes, text, plain } of all) {
    expect(bytes.toString()).toBe(text)
    expect(bytes).toBeInstanceOf(Uint8Array)
    expect(bytes).toEqual(plain)
    expect(bytes).toStrictEqual(plain)
    expect(plain).toStrictEqual(bytes)
    expect({ bytes }).toMatchObject({ bytes: plain })
    expect([bytes]).toContainEqual(plain)
    expect(bytes).not.toEqual(plain.toReversed())
  }
  expect(all[1].bytes).toMatchInlineSnapshot(`
    Uint8Array [
      112,
      97,
      105,
      100,
    ]
  `)
}, 60_000)
