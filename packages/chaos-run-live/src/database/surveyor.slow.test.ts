// The search for tables and totals, on files of SQLite. test/compatibility/databases runs the same models on servers.

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { searchSize } from '@actorlog/assert/long-tests'
import { findingsIn, whereLooked } from '@actorlog/chaos-run'
import { LIMITS, RunDatabases, Surveyor } from '@actorlog/chaos-run/stores'
import initSqlJs from 'sql.js/dist/sql-wasm-inline.js'
import t, { type Test } from 'tap'
import { Database } from './database.ts'
import { judgeSearch } from './fixtures/judge-search.ts'

const sqlite = await initSqlJs()

function setUp(t: Test) {
  const folder = mkdtempSync(join(tmpdir(), 'actorlog-'))
  const [path, over] = [join(folder, 'shop.db'), new AbortController()]
  let own = new sqlite.Database()
  t.teardown(() => {
    over.abort()
    rmSync(folder, { recursive: true })
  })
  return {
    folder,
    database: new Database('DB', { dialect: 'sqlite', paths: [path] }, over.signal),
    write: async (statements: readonly string[]) => {
      own.run(['begin', ...statements, 'commit'].join(';'))
      writeFileSync(path, own.export())
    },
    empty: () => {
      own.close()
      own = new sqlite.Database()
      rmSync(path, { force: true })
    },
  }
}

const IDS = ['o-10001', 'o-10002', 'o-10003', 'o-10004', 'o-10005', 'o-10006']
const texts = IDS.map((key) => ({ key, value: null, headers: [] }))
const given = { inputs: [{ name: 'orders', texts }], addends: [] }
const inserts = (table: string, ids = IDS) =>
  ids.map((id) => `insert into ${table} (ref) values ('${id}')`)
const filled = (table: string) =>
  `insert into ${table} (ref) with recursive c(n) as (select 1 union all select n + 1 from c where n < 50) select 'old' || n from c`

t.test('a failed search for dead letters is reported', async (t) => {
  const { database, write, folder } = setUp(t)
  await write(['create table failed (ref text)'])
  const plan = { stores: [{ name: 'a', stored: 'select 1' }] }
  const doors = { open: () => database, now: () => 0 }
  const databases = new RunDatabases([database], plan as never, doors as never)
  await databases.open()
  await write(inserts('failed'))
  t.equal((await databases.written(true)).whyTablesUnread, undefined)
  writeFileSync(join(folder, 'shop.db'), 'no database'.repeat(100))
  const { tables, whyTablesUnread } = await databases.written(true)
  t.type(whyTablesUnread, 'string')
  t.same([tables[0]?.rows.length, databases.unsearched], [IDS.length, [whyTablesUnread]])
})

t.test('what a model application writes is found, and nothing else', async (t) => {
  const { database, write, empty, folder } = setUp(t)
  for (let seed = 1; seed <= searchSize(20, 500); seed++) {
    empty()
    const { found, expected } = await judgeSearch(seed, database, write)
    t.strictSame(found, expected, `seed ${seed}`)
  }
  t.strictSame(readdirSync(folder), ['shop.db'])
})

t.test('bits are read, and of a geometry whether it is there', async (t) => {
  const { database, write } = setUp(t)
  const surveyor = new Surveyor(database)
  await write(["create table a (ref text unique default 'it''s', paid bit default 0, at geometry)"])
  await surveyor.markStart()
  await write(["insert into a values ('o-1', 1, x'00ff'), ('o-2', 0, null)"])
  const [survey] = (await surveyor.survey()).tables
  t.strictSame(survey?.rows, [
    ['o-1', '1', 'set'],
    ['o-2', '0', null],
  ])
  t.match(survey?.table.columns, [{ isKey: true, initial: "it's" }, { initial: '0' }, {}])
})

t.test('of a large database a part is read, and the rest is named', async (t) => {
  const { database, write } = setUp(t)
  const surveyor = new Surveyor(database, undefined, {
    ...LIMITS,
    tables: 2,
    rows: 20,
    summedRows: 40,
  })
  await write([
    'create table a (id integer primary key, ref text)',
    'create table b (ref text primary key) without rowid',
    'create table c (ref text)',
    ...['a', 'b'].map(filled),
  ])
  await surveyor.markStart()
  await write(['a', 'b', 'c'].flatMap((table) => inserts(table)))
  const survey = await surveyor.survey()
  t.strictSame(
    findingsIn(survey, given).stores.map(({ query }) => query),
    ['select "ref" from "a" where "id" >= 50'],
  )
  t.match(survey.skipped, [
    /^table a: only its rows from id 50 on were searched; it has more than 40 rows, so its columns were not added up$/,
  ])
  t.match(findingsIn(survey, given).unchecked, [
    { excuses: ['b'], reason: /too large to be searched/ },
    { excuses: ['c'], reason: /a search ends after 2 tables/ },
  ])
})

t.test('a table that is filled after the first look is bounded too', async (t) => {
  const { database, write } = setUp(t)
  const surveyor = new Surveyor(database, undefined, { ...LIMITS, characters: 500 })
  await write(['create table a (ref text)'])
  await surveyor.markStart()
  await write([filled('a'), filled('a'), filled('a')])
  t.match((await surveyor.survey()).tables, [{ rows: [], skipped: /more text than the limit/ }])
})

t.test('an update of text is found in a table with thousands of rows', async (t) => {
  const { database, write } = setUp(t)
  const surveyor = new Surveyor(database)
  await write([
    'create table seats (id integer primary key, ref text)',
    ...Array(30).fill(filled('seats')),
  ])
  await surveyor.markStart()
  const book = (id: string, at: number) => `update seats set ref = '${id}' where id = ${at + 1}`
  await write(IDS.map(book).slice(0, 3))
  t.equal((await surveyor.survey()).tables[0]?.rows.length, 3)
  await write(IDS.map(book))
  t.match(findingsIn(await surveyor.survey('quick'), given).stores, [
    { name: 'table seats (ref)', rule: '1 row for each input' },
  ])
})

t.test('the internal tables of a full-text index are left out, and no others', async (t) => {
  const { database, write } = setUp(t)
  await write([
    'create table notes (ref text)',
    'create virtual table own using fts4(ref)',
    'create virtual table search using fts4(ref, content=notes)',
    ...['search_log', 'search_content', 'notes_docsize'].map(
      (it) => `create table ${it} (ref text)`,
    ),
  ])
  const surveyor = new Surveyor(database)
  await surveyor.markStart()
  await write(['notes', 'own'].flatMap((table) => inserts(table)))
  const survey = await surveyor.survey()
  t.strictSame(
    survey.tables.map(({ table }) => table.name),
    ['notes', 'notes_docsize', 'own', 'search_content', 'search_log'],
  )
  t.match(findingsIn(survey, given), {
    stores: [{ name: 'table notes (ref)' }, { name: 'table own (c0ref)' }],
    unchecked: { length: 0 },
  })
})

t.test('a varying number of rows is checked as a total, or needs an excuse', async (t) => {
  const { database, write } = setUp(t)
  const surveyor = new Surveyor(database)
  await write(['lines', 'notes'].map((table) => `create table ${table} (ref text)`))
  await surveyor.markStart()
  const itemsOf = (at: number) => ['a', 'b', 'c'].slice(at % 2)
  await write([
    ...IDS.flatMap((id, at) => itemsOf(at).flatMap(() => inserts('lines', [id]))),
    ...inserts('notes', [...IDS, ...IDS.slice(5)]),
  ])
  const orders = texts.map((it, at) => ({ ...it, value: JSON.stringify({ items: itemsOf(at) }) }))
  const addends = orders.map(
    (text) => ({ name: text.key, source: 'orders', text, state: 'due' }) as const,
  )
  const { totals, unchecked } = findingsIn(await surveyor.survey(), {
    inputs: [{ name: 'orders', texts: orders }],
    addends: [addends],
  })
  t.match(totals, [
    {
      query: 'select count(*) from "lines"',
      rule: 'grows by the sum of value.items.length of orders',
    },
  ])
  t.match(unchecked, [{ excuses: ['notes:count'] }])
})

t.test('tables that share the inputs are one store', async (t) => {
  const { database, write } = setUp(t)
  const surveyor = new Surveyor(database)
  await write(['a', 'b', 'c', 'd'].map((table) => `create table ${table} (ref text)`))
  await surveyor.markStart()
  await write([
    ...inserts('a'),
    ...inserts('b'),
    ...inserts('c', IDS.slice(0, 2)),
    ...inserts('d', IDS.slice(2)),
  ])
  const { stores } = findingsIn(await surveyor.survey(), given)
  t.strictSame(
    stores.map(({ name }) => name),
    ['table a (ref)', 'table b (ref)', 'tables c (ref) or d (ref)'],
  )
  await write(inserts('c', ['y']))
  const ids = stores.map(({ query }) =>
    database.read(async (run) => (await run(query)).flat().sort()),
  )
  t.strictSame(await Promise.all(ids), [IDS, IDS, [...IDS, 'y']])
})

t.test('a search without a result says where it has looked', async (t) => {
  const { database, write } = setUp(t)
  const surveyor = new Surveyor(database)
  await write(['create table a (ref text)', 'create table b (ref text)', ...inserts('a')])
  await surveyor.markStart()
  await write(inserts('b', ['x']))
  const survey = await surveyor.survey()
  t.match(whereLooked(survey, findingsIn(survey, given)), [
    /^no test id and no growing sum was found in the SQLite file .*shop\.db, without any fault$/,
    '  looked in the tables a, b',
    '  table b: it changes with the input, but has no test id and no sum that fits',
    /add: --job-interval 120s$/,
  ])
})
