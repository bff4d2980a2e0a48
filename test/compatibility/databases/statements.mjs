// A statement that the proxy lets fail, with real servers and drivers: the error, the transaction and the connection.
// Arguments: the ports of PostgreSQL and MySQL.
import { deepStrictEqual, rejects } from 'node:assert'
import { setMaxListeners } from 'node:events'
import { argv } from 'node:process'
import { compileScenario } from '@actorlog/chaos/scenario'
import { ApplicationHistory, policyOf } from '@actorlog/chaos-run'
import { ApplicationRunner } from '@actorlog/chaos-run/runner'
import { startProxies } from '@actorlog/chaos-run-live/testing'
import { RandomKey } from '@actorlog/runtime'
import mysql from 'mysql2/promise'
import pg from 'pg'

const [postgresPort, mysqlPort] = argv.slice(2)
const over = new AbortController()
setMaxListeners(0, over.signal)
const runner = new ApplicationRunner(
  { nowMs: 0, later: () => () => {}, random: (key) => RandomKey.ofSeed(key).stream() },
  {
    signal: over.signal,
    slots: 1,
    policy: policyOf(compileScenario({}), 'simulation'),
    history: new ApplicationHistory({ now: () => 0 }),
  },
)
const urls = await startProxies(
  runner,
  [
    {
      name: 'postgres',
      env: 'postgres',
      address: `postgres://app@127.0.0.1:${postgresPort}/postgres`,
    },
    { name: 'mysql', env: 'mysql', address: `mysql://root@127.0.0.1:${mysqlPort}` },
  ],
  over.signal,
)

async function check(name, work) {
  try {
    await work()
    console.log(`ok ${name}`)
  } catch (error) {
    console.log(`FAILED ${name}\n${error.message}`)
  }
}

async function underFault(work) {
  const remove = runner.services.rules.add(({ hasStatement }) =>
    hasStatement ? { type: 'fail-statement' } : undefined,
  )
  return await work().finally(remove)
}

const postgres = new pg.Client(urls.postgres)
await postgres.connect()
const my = await mysql.createConnection(urls.mysql)
await my.query('create database statements')
await my.query('use statements')
const servers = [
  {
    name: 'PostgreSQL',
    query: async (sql) => (await postgres.query(sql)).rows,
    error: { code: '40P01' },
    // The error aborts the transaction, so its commit rolls back.
    committed: [],
    inserts: {
      'a simple query': (id) => postgres.query(`/* traced */ insert into refused values (${id})`),
      'a query with parameters': (id) => postgres.query('insert into refused values ($1)', [id]),
      'a named statement': (id) =>
        postgres.query({ name: 'add', text: 'insert into refused values ($1)', values: [id] }),
    },
  },
  {
    name: 'MySQL',
    query: async (sql) => (await my.query(sql))[0],
    error: { code: 'ER_LOCK_WAIT_TIMEOUT', sqlState: 'HY000' },
    committed: [5],
    inserts: {
      'a query': (id) => my.query('insert into refused values (?)', [id]),
      'a prepared statement': (id) => my.execute('insert into refused values (?)', [id]),
    },
  },
]

for (const { name, query, error, committed, inserts } of servers) {
  await query('create temporary table refused (id int)')
  const ids = async () => (await query('select id from refused order by id')).map(({ id }) => id)
  for (const [form, insert] of Object.entries(inserts)) {
    const fail = (id) =>
      rejects(
        underFault(() => insert(id)),
        error,
      )
    await check(`${name}: ${form} fails without effect, and works afterwards`, async () => {
      await query('delete from refused')
      await fail(1)
      await insert(2)
      await fail(3)
      await insert(4)
      deepStrictEqual(await ids(), [2, 4])
    })
    for (const [end, kept] of [
      ['commit', committed],
      ['rollback', []],
    ])
      await check(
        `${name}: a ${end} after ${form} has failed does what that error calls for`,
        async () => {
          await query('delete from refused')
          await underFault(() => query('begin'))
          await insert(5)
          await fail(6)
          await underFault(() => query(end))
          deepStrictEqual(await ids(), kept)
        },
      )
  }
}

await check('PostgreSQL: COPY and EXECUTE fail, and the connection goes on', async () => {
  await postgres.query('prepare twice(int) as select 2 * $1 as n')
  for (const sql of ['copy refused from stdin', 'execute twice(2)'])
    await rejects(
      underFault(() => postgres.query(sql)),
      { code: '40P01' },
    )
  deepStrictEqual((await postgres.query('execute twice(2)')).rows, [{ n: 4 }])
})

await check('MySQL: an execution with other types passes, and the next fails', async () => {
  const echo = async (value) => String((await my.execute('select ? as it', [value]))[0][0].it)
  await echo(1)
  deepStrictEqual(await underFault(() => echo('a')), 'a')
  await rejects(
    underFault(() => echo('b')),
    { code: 'ER_LOCK_WAIT_TIMEOUT' },
  )
  deepStrictEqual(await echo('c'), 'c')
})

await check('MySQL: a compressed connection is left alone, and known as such', async () => {
  const compressed = await mysql.createConnection({ uri: urls.mysql, compress: true })
  const [rows] = await underFault(() => compressed.query('select 1 as one'))
  await compressed.end()
  deepStrictEqual([rows, [...runner.services.opaque]], [[{ one: 1 }], ['mysql']])
})
await Promise.all([postgres.end(), my.end()])
over.abort()
