// A store, in memory and on a disk, against a Map.
import { deepStrictEqual, throws } from 'node:assert/strict'
import { join } from 'node:path'
import { WITH_LMDB } from '@actorlog/assert/wine-limits'
import { hashOf } from '@actorlog/io-node/byte-strings'
import t from 'tap'
import type { Stored } from '../program/program.ts'
import { LmdbDisk } from './disk.ts'
import { type Change, PartitionStore } from './partition-store.ts'

const LONG = 'b'.repeat(1023)
const PREFIXES = ['', 'a', 'b', LONG, `${LONG}bb`]
const KEYS = [...PREFIXES, `${LONG}b`, 'b'.repeat(3000)].flatMap((head) =>
  ['', '\0', '1', '2', '\xff'].map((tail) => head + tail),
)
const HEADERS = [undefined, { version: '2' }, { fields: '["é"]' }]

for (const hasDisk of [false, true]) {
  t.test(hasDisk ? 'on a disk' : 'in memory', hasDisk ? WITH_LMDB : {}, async (t) => {
    const path = join(t.testdir(), 'state')
    const disk = hasDisk ? new LmdbDisk(path, 'first') : undefined
    const store = new PartitionStore(disk)
    const model = new Map<string, Stored>()
    const replica = new PartitionStore(undefined)
    let draws = 0
    const pick = <Item>(items: readonly Item[]) =>
      items[(hashOf(`${draws++} draws`) >>> 8) % items.length] as Item
    let inFlight: Change[] | undefined
    const commit = () => {
      const changes = inFlight ?? store.takeChanges()
      inFlight = undefined
      store.committed(changes)
      for (const [key, stored] of changes) replica.restore(key, stored)
      deepStrictEqual(replica.totals, store.totals)
    }
    for (let step = 0; step < 1500; step++) {
      const key = pick(KEYS)
      const action = pick(['put', 'put', 'put', 'delete', 'delete', 'delete', 'take', 'commit'])
      if (action === 'put') {
        const stored = { value: pick(['', `\xff${step}`]), headers: pick(HEADERS) }
        store.put(key, stored)
        model.set(key, stored)
      } else if (action === 'delete') {
        store.delete(key)
        model.delete(key)
      } else if (action === 'take') inFlight ??= store.takeChanges()
      else {
        commit()
        if (hasDisk && pick([1, 2, 3, 4, 5]) === 1) store.save('id', 0n)
      }
      const [asked, prefix, limit] = [pick(KEYS), pick(PREFIXES), pick([1, 2, 5, Infinity])]
      deepStrictEqual(store.get(asked), model.get(asked))
      const expected = [...model].filter(([each]) => each.startsWith(prefix) && each >= asked)
      expected.sort(([a], [b]) => (a < b ? -1 : 1))
      deepStrictEqual(store.range(prefix, limit, asked), expected.slice(0, limit))
    }
    commit()
    commit()
    t.equal(store.totals.count, model.size)
    if (disk === undefined) return
    store.save('id', 7n)
    const next = new LmdbDisk(path, 'second')
    t.same(next.checkpoint, { ...store.totals, changelogId: 'id', offset: '7' })
    t.same(new Map(next.range('', Infinity)), model)
    throws(() => disk.clear(), /Another owner/)
    next.clear()
    t.same(next.range('', Infinity), [])
    disk.close()
    next.close()
  })
}
