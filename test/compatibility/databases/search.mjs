// What `--database` finds in real servers, by the models of its own tests; and that it only reads, at a bounded cost.
// Arguments: the ports of PostgreSQL and MySQL, and a folder. SEED is the first seed, and SEEDS their number.
import { deepStrictEqual, match, ok, rejects } from 'node:assert'
import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { argv, env } from 'node:process'
import { databaseAddress, findingsIn } from '@actorlog/chaos-run'
import { FoundStoreIds, Surveyor } from '@actorlog/chaos-run/stores'
import { Database, judgeSearch } from '@actorlog/chaos-run-live/testing'
import mysql from 'mysql2/promise'
import pg from 'pg'

const [postgresPort, mysqlPort, folder] = argv.slice(2)
const [first, count] = [Number(env.SEED ?? randomInt(1e9)), Number(env.SEEDS ?? 60)]
const over = new AbortController()
const open = (url) => new Database('DB', databaseAddress(url), over.signal)

async function check(name, work) {
  try {
    await work()
    console.log(`ok ${name}`)
  } catch (error) {
    console.log(`FAILED ${name}\n${error.message}`)
  }
}

const postgres = new pg.Client(`postgres://app@127.0.0.1:${postgresPort}/postgres`)
await postgres.connect()
const servers = [
  {
    name: 'PostgreSQL',
    url: `postgresql+asyncpg://app@127.0.0.1:${postgresPort}/postgres?schema=shop&sslmode=prefer`,
    client: postgres,
    empty: ['drop schema if exists shop cascade', 'create schema shop', 'set search_path = shop'],
    large: [
      'create table large (id serial, ref text)',
      'insert into large (ref) select md5(n::text) from generate_series(1, 1200000) n',
    ],
    slow: 'select pg_sleep(60)',
    bytes: 'bytea',
    mark: '$1',
    covering: 'include (balance)',
  },
  {
    name: 'MySQL',
    url: `root@tcp(127.0.0.1:${mysqlPort})/shop?parseTime=true`,
    client: await mysql.createConnection(`mysql://root@127.0.0.1:${mysqlPort}`),
    empty: ['drop database if exists shop', 'create database shop', 'use shop'],
    large: [
      'create table large (id int auto_increment primary key, ref text)',
      "insert into large (ref) values ('old')",
      ...Array.from({ length: 20 }, () => 'insert into large (ref) select ref from large'),
    ],
    slow: 'select count(*) from large a, large b where a.ref < b.ref',
    bytes: 'blob',
    mark: '?',
    covering: '',
  },
]

for (const { name, url, client, empty, large, slow, bytes, mark, covering } of servers) {
  const database = open(url)
  const write = async (statements) => {
    for (const each of statements) await client.query(each)
  }
  const run = (sql) => database.read((query) => query(sql))
  await check(`${name}: the models of the ${count} seeds from ${first} on`, async () => {
    for (let seed = first; seed < first + count; seed++) {
      await write(empty)
      const { found, expected } = await judgeSearch(seed, database, write)
      const own = (lines) => lines.map((line) => line.replace(/^shop\./, '')).sort()
      deepStrictEqual({ seed, lines: own(found) }, { seed, lines: expected })
    }
  })
  await check(`${name}: an index alone makes no column a key`, async () => {
    await write([
      ...empty,
      'create table a (id int primary key, x int, y int, parent int, balance int, foreign key (parent) references a (id))',
      `create unique index pair on a (x, y) ${covering}`,
      'create index richest on a (balance)',
    ])
    const { tables } = await new Surveyor(database).survey()
    const keys = tables[0].table.columns.flatMap((it) => (it.isKey ? it.name : []))
    deepStrictEqual(keys, ['id', 'x', 'y', 'parent'])
    const foreign = tables[0].table.columns.flatMap((it) =>
      it.references ? [it.name, it.references] : [],
    )
    deepStrictEqual(foreign, ['parent', 'a'])
  })
  await check(`${name}: of a million rows, only the new ones are read`, async () => {
    await write([...empty, ...large])
    const surveyor = new Surveyor(database)
    await surveyor.markStart()
    const texts = ['o-10001', 'o-10002'].map((key) => ({ key, value: null, headers: [] }))
    await write(texts.map(({ key }) => `insert into large (ref) values ('${key}')`))
    const survey = await surveyor.survey()
    const { stores } = findingsIn(survey, { inputs: [{ name: 'orders', texts }], addends: [] })
    deepStrictEqual((await run(stores[0].query)).length, 3)
    match(String(survey.skipped), /only its rows from id \d+ on.*not added up/)
  })
  await check(`${name}: an old row that is no JSON breaks no query`, async () => {
    await client.query('create table texts (payload text)')
    await client.query(`create table bytes (payload ${bytes})`)
    const insert = async (value) => {
      await client.query(`insert into texts values (${mark})`, [value])
      await client.query(`insert into bytes values (${mark})`, [Buffer.from(value)])
    }
    await insert('{"id": "old", ')
    const surveyor = new Surveyor(database)
    await surveyor.markStart()
    const ids = ['o-10001', 'o-10002']
    for (const id of ids) await insert(JSON.stringify({ id, name: 'Müller "\\"' }))
    const inputs = [
      { name: 'orders', texts: ids.map((key) => ({ key, value: null, headers: [] })) },
    ]
    const { stores } = findingsIn(await surveyor.survey(), { inputs, addends: [] })
    const own = stores.filter((each) => each.name.endsWith('(payload.id)'))
    await insert('{"id": "o-10003"')
    for (const { query } of own) await run(query)
    const read = await Promise.all(
      own.map((each) => new FoundStoreIds(each, surveyor, Date.now).read()),
    )
    deepStrictEqual(read, [ids, ids])
  })
  await check(`${name}: a session cannot write`, () =>
    rejects(run('delete from large'), /read.only/i),
  )
  await check(`${name}: a slow query is ended, and the next one works`, async () => {
    await rejects(run(slow), /timeout|exceeded/)
    deepStrictEqual(await run('select 1'), [['1']])
  })
  await client.end()
}

// Each transaction keeps the sum at 0, and writes more pages than the cache holds.
const WRITER = `
import sqlite3, sys, time
db = sqlite3.connect(sys.argv[1], isolation_level=None, timeout=0)
db.executescript(f"pragma journal_mode={sys.argv[2]}; pragma synchronous=off; pragma cache_size=2; pragma wal_autocheckpoint=50; create table t (n, pad)")
print(flush=True)
for n in range(1, 1500):
    db.executescript(f"begin; insert into t values ({n}, randomblob(9000)); delete from t where abs(n) < {n - 40}; insert into t values (-{n}, randomblob(9000)); commit")
    time.sleep(0.002)
`
for (const mode of ['wal', 'delete', 'truncate'])
  await check(`SQLite: only whole transactions are seen in the mode ${mode}`, async () => {
    const path = `${folder}/${mode}.db`
    const writer = spawn('python3', ['-c', WRITER, path, mode])
    await once(writer.stdout, 'data')
    const database = open(`sqlite:///${path}`)
    const seen = []
    for (let isLast = false; !isLast;) {
      isLast = writer.exitCode !== null
      const sql = 'select total(n), max(n), (select * from pragma_quick_check) from t'
      const [[sum, last, health]] = await database.read((query) => query(sql))
      deepStrictEqual([sum, health], ['0', 'ok'])
      ok(Number(last) >= (seen.at(-1) ?? 0), 'a later look has seen an earlier state')
      seen.push(Number(last))
    }
    // The writer waits for no lock, so any lock would have failed it.
    deepStrictEqual([writer.exitCode, seen.at(-1), new Set(seen).size > 2], [0, 1499, true])
  })
over.abort()
