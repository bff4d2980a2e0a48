// A table against a model that keeps every record.
import * as fc from 'fast-check'
import t from 'tap'
import { TableVersions } from './table-versions.ts'

const time = fc.integer({ min: 0, max: 30 })
const key = fc.constantFrom('a', 'b', '')
const action = fc.oneof(
  { weight: 5, arbitrary: fc.record({ key, time, value: fc.option(fc.string({ maxLength: 3 })) }) },
  { weight: 1, arbitrary: fc.record({ floor: time }) },
)

t.test('a lookup finds the last record up to its time, whatever was pruned', async (t) => {
  const property = fc.property(fc.array(action, { maxLength: 40, size: 'max' }), (actions) => {
    const table = new TableVersions(0)
    const log: { key: string; time: number; value: string | null }[] = []
    let floor = 0
    for (const each of actions) {
      if ('floor' in each) {
        floor = Math.max(floor, each.floor)
        table.prune(each.floor)
      } else {
        log.push(each)
        table.put(each.key, { ...each, partition: 0 })
      }
      for (const key of ['a', 'b', ''])
        for (let time = 0; time <= 30; time += 3) {
          const last = log.findLast((it) => it.key === key && it.time <= Math.max(time, floor))
          if (table.get(key, time) !== (last?.value ?? undefined)) return false
        }
    }
    for (const key of ['a', 'b', '']) table.put(key, { time: 31, partition: 0, value: null })
    table.prune(31)
    return table.sizeBytes === 0 && table.historyBytes === 0
  })
  await t.resolves(fc.assert(property, { numRuns: 200 }))
})

t.test('ordered by time, a lookup finds the value of its time, or nothing', async (t) => {
  const HISTORY = 8
  const property = fc.property(fc.array(action, { maxLength: 40, size: 'max' }), (actions) => {
    const table = new TableVersions(-HISTORY, true)
    const log: { key: string; time: number; value: string | null }[] = []
    const latest = (key: string, time: number) =>
      log.toSorted((a, b) => a.time - b.time).findLast((it) => it.key === key && it.time <= time)
    let streamTime = 0
    for (const each of actions) {
      if ('floor' in each) {
        streamTime = Math.max(streamTime, each.floor)
        table.prune(streamTime - HISTORY)
      } else if (!table.mayUndoDeletion(each.key, each.time)) {
        log.push(each)
        table.put(each.key, { ...each, partition: 0 })
      } else if (each.time >= streamTime - HISTORY) return false
      const horizon = streamTime - HISTORY
      for (const key of ['a', 'b', ''])
        for (let time = 0; time <= 30; time++) {
          const isKnown = time >= horizon || latest(key, time) === latest(key, horizon)
          const expected = isKnown ? (latest(key, time)?.value ?? undefined) : undefined
          if (table.getWithin(key, time, horizon) !== expected) return false
        }
    }
    return true
  })
  await t.resolves(fc.assert(property, { numRuns: 300 }))
})

t.test('a key that has moved to another partition is ordered by time', async (t) => {
  const table = new TableVersions(0)
  table.put('k', { time: 20, partition: 1, value: 'new' })
  table.put('k', { time: 10, partition: 0, value: 'old' })
  t.same(
    [5, 15, 25].map((time) => table.get('k', time)),
    [undefined, 'old', 'new'],
  )
})
