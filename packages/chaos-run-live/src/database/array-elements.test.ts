// What is checked in documents with arrays. test/compatibility/mongodb has such services on a server.
import { arrayRowsOf, databaseAddress, findingsIn, withArrayRows } from '@actorlog/chaos-run'
import { type DatabaseDoor, LIMITS, Surveyor } from '@actorlog/chaos-run/stores'
import type { Document } from 'mongodb'
import initSqlJs from 'sql.js/dist/sql-wasm-inline.js'
import t from 'tap'
import { CollectionTables } from './collection-tables.ts'

const sqlite = await initSqlJs()
const orders = [17, 230, 41, 905, 66, 378].map((amount, at) => ({ id: `o-1000${at}`, amount }))
const ids = orders.map(({ id }) => id)
const texts = orders.map((it) => ({ key: it.id, value: JSON.stringify(it), headers: [] }))
const addends = texts.map((text) => ({
  name: text.key,
  source: 'orders',
  text,
  state: 'due' as const,
}))
const given = { inputs: [{ name: 'orders', texts }], addends: [addends] }

async function checksOf(written: Document[], ...ignored: string[]) {
  const tables = new CollectionTables()
  let documents: Document[] = []
  async function* contents() {
    yield { name: 'c', documents, keys: [] }
  }
  const port: DatabaseDoor = {
    name: 'DB',
    address: databaseAddress('mongodb://localhost/shop') as DatabaseDoor['address'],
    now: () => 0,
    read: async (work) => {
      const copy = new sqlite.Database()
      await tables.fill(copy, contents())
      return await work(async (sql) =>
        (copy.exec(sql, null, { useBigInt: true })[0]?.values ?? []).map((row) =>
          row.map((it) => it?.toString() ?? null),
        ),
      )
    },
  }
  const surveyor = new Surveyor(port, undefined, LIMITS, ignored)
  await surveyor.markStart()
  documents = [...documents, ...written]
  const survey = await surveyor.survey()
  const arrays = arrayRowsOf(survey, given)
  const { stores, totals, unchecked } = findingsIn(withArrayRows(survey, arrays), given)
  const left = [...unchecked, ...arrays.flatMap((it) => [...it.unchecked, ...it.gaps])]
  return [
    ...[...stores, ...totals].map(({ name }) => name),
    ...left.map((it) => `not ${it.output}`),
  ]
}

t.test('an array that collects the inputs is a table', async (t) => {
  t.same(
    await checksOf([
      { _id: 'a', orders: orders.slice(0, 2) },
      { _id: 'b', orders: orders.slice(2) },
      { _id: 'c', orders: [] },
    ]),
    ['table c.orders (id)', 'the sum of c.orders.amount'],
  )
  t.same(await checksOf([{ _id: 'a', balance: 1_637, ids }]), [
    'table c.ids (value)',
    'the sum of c.balance',
  ])
  t.same(await checksOf([{ _id: 'a', paid: orders.map((it) => it.amount) }]), [
    'the sum of c.paid.value',
  ])
  t.same(await checksOf([{ _id: 'a', big: ids.slice(0, 3), small: ids.slice(3) }]), [
    'tables c.big (value) or c.small (value)',
  ])
  t.same(await checksOf(ids.map((id) => ({ _id: id, log: [{ id }] }))), [
    'table c (_id)',
    'table c.log (id)',
  ])
})

t.test('what is left of its collection is named', async (t) => {
  t.same(await checksOf([{ _id: 'a', days: [{ ids }] }]), [
    'table c.days.ids (value)',
    'not some fields of c',
  ])
  t.same(await checksOf([{ _id: 'a', points: 12_345, ids }]), [
    'table c.ids (value)',
    'not column c.points',
    'not some fields of c',
  ])
})

t.test('other arrays, and excused arrays, add no check', async (t) => {
  const lines = (id: string, length: number) => Array.from({ length }, (_, line) => ({ id, line }))
  t.same(await checksOf(ids.map((id, at) => ({ _id: id, tags: ['new'], lines: lines(id, at) }))), [
    'table c (_id)',
  ])
  t.same(await checksOf([{ _id: 'a', balance: 1_637, ids }], 'c.ids'), ['the sum of c.balance'])
  t.same(await checksOf([{ _id: 'a', ids }], 'c'), [])
})
