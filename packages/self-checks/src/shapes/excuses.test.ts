// No guess takes a check away: deleted rows, slow workers and outputs without ids need evidence, or an excuse.
import t from 'tap'
import { afterInsert, type Extras, run } from './fixtures/table-run.ts'

t.setTimeout(600_000)

const step = 'crash-after-commit'
const UNUSED = ["create table unused as select 'a tariff' as note"]

t.test('a table that is wiped at each start is not taken for a cleaned inbox', async (t) => {
  // Its rows come before those of the other table, as those of an inbox do.
  for (const where of ['true', 'n % 2', 'n > 25']) {
    const result = await run('tables=inbox workMs=330', {
      step,
      atRestart: `delete from others where done and ${where}`,
    })
    t.same([result.verdict, result.ignoreTables], ['inconclusive', ['others']], where)
    t.match(result.inconclusive[0], /^table others .* deleted from it, each time at a restart/)
  }
})

t.test('rows that go at a restart without their outputs are lost', async (t) => {
  const { violations, text } = await run('tables=plain', {
    step,
    atRestart: 'delete from payments',
  })
  t.match(violations, [{ check: 'output-missing', table: 'payments', cause: 'deleted' }])
  t.match(text, /^violated {2}an input lacks its output$/m)
})

t.test('a wiped table behind another one may be a cache or the result', async (t) => {
  const fill =
    'insert into cache select order_id from payments where rowid > (select n from filled)'
  const cache: Extras = {
    ...{ step, atRestart: 'delete from cache', ignore: ['filled'] },
    schema: ['create table cache (order_id text)', 'create table filled as select 0 as n'],
    every: { [`${fill}; update filled set n = (select count(*) from payments)`]: 2_000 },
  }
  const first = await run('tables=status', cache)
  t.same([first.verdict, first.ignoreTables], ['inconclusive', ['cache']])
  const second = await run('tables=status', { ...cache, ignore: ['filled', 'cache'] })
  t.equal(second.verdict, 'passed')
  const result = await run('tables=inbox workMs=330', { step, atRestart: 'delete from payments' })
  t.same([result.verdict, result.ignoreTables], ['inconclusive', ['payments']])
  t.match(result.inconclusive[1], /if those rows are meant to stay, they are lost/)
})

t.test('a wiped table that a query of the user reads gets the same remedy', async (t) => {
  for (const shape of ['wipe=all', 'wipe=some', 'input=http']) {
    const stored = 'select order_id from payments'
    const { violations } = await run(`tables=plain bug=wipes ${shape}`, { step, stored })
    t.same([...new Set(violations.map(({ cause }) => cause))], ['deleted'], shape)
  }
})

t.test('a row that is deleted at the very next start was seen before that', async (t) => {
  for (const step of ['crash-before-first-commit', 'crash-after-commit'] as const) {
    const atRestart = 'delete from payments where rowid = (select max(rowid) from payments)'
    const { violations } = await run('tables=plain', { step, atRestart })
    t.same([...new Set(violations.map(({ cause }) => cause))], ['deleted'], step)
  }
})

t.test('a table whose rows expire before the faults needs its excuse', async (t) => {
  const extras: Extras = {
    schema: [
      'create table cache (order_id text, body text)',
      afterInsert('payments', "insert into cache values (new.order_id, 'ok')"),
      afterInsert('cache', 'delete from cache where rowid <= 5', 'new.rowid = 25'),
    ],
  }
  const { inconclusive, ignoreTables, hadFaults, text } = await run('tables=plain', extras)
  t.same([ignoreTables, hadFaults], [['cache'], false])
  t.same(inconclusive, [
    'table cache (order_id) is not checked: rows were deleted from it during the run',
    "  if a loss or a double there does not matter, add: --ignore-table 'cache'",
  ])
  t.notMatch(text, /few or none/)
})

t.test('a table that is filled again after each start has lost nothing', async (t) => {
  const { verdict } = await run('tables=plain', {
    ...{ step, atRestart: 'delete from copies' },
    schema: ['create table copies (order_id text)'],
    every: {
      'insert into copies select order_id from payments where order_id not in copies': 3_000,
    },
  })
  t.equal(verdict, 'passed')
})

t.test('a row of an inbox or an outbox may go once its output exists', async (t) => {
  const outbox = 'tables=plain output=outbox'
  const cleaned = {
    step: 'leader-transfer',
    every: { 'delete from others where done': 19_000 },
  } as const
  for (const [shape, extras] of [
    [`${outbox} deletes=true`, { step: 'crash-before-send' }],
    [`${outbox} brokers=3`, cleaned],
    [
      'tables=inbox workMs=330',
      { step: 'rebalance', every: { 'delete from others where done': 52_000 } },
    ],
  ] as const) {
    const { verdict, unfollowed, inconclusive } = await run(shape, extras)
    t.same([verdict, unfollowed, inconclusive], ['passed', [], []], shape)
  }
})

t.test('a worker that stops polling for a job of a minute is not finished', async (t) => {
  for (const shape of ['bug=none', 'bug=job-first', 'bug=job-first deletes=true']) {
    const { inconclusive } = await run(`tables=inbox workMs=60000 ${shape}`)
    t.same(inconclusive, [
      'work is unfinished: the application polled its database until it got its first inputs, and then stopped',
      '  to wait for each job, add: --job-interval 120s',
    ])
  }
})

t.test('a service that calls its database only at its start is no stalled worker', async (t) => {
  for (const preloadMs of [5_000, 12_000])
    t.equal((await run(`tables=plain preloadMs=${preloadMs}`, { step })).verdict, 'passed')
})

/** Without any call, as in SQLite: a worker marks the oldest job at its start, and never gets further. */
function marking(column: string, done: string, waiting: string): Extras {
  const take = `update jobs set state = ${done} where n = (select min(n) from jobs where state is ${waiting})`
  return {
    ...{ step, atRestart: take },
    schema: [
      ...UNUSED,
      `create table jobs (n integer primary key, order_id text, state ${column})`,
      afterInsert('payments', `insert into jobs values (null, new.order_id, ${waiting})`),
      afterInsert('jobs', take, 'new.n = 1'),
    ],
  }
}

t.test('rows that wait beside a table without a change stop the run at its plan', async (t) => {
  for (const extras of [
    marking('boolean default false', '1', '0'),
    marking('timestamp', "'2030-01-01 00:00:00'", 'null'),
  ]) {
    const { inconclusive, hadFaults } = await run('tables=plain', extras)
    t.equal(hadFaults, false)
    t.match(inconclusive, [
      /^work is unfinished: jobs.state is still \S+ in 19 rows, .* changed the table unused yet$/,
      '  to wait for each job, add: --job-interval 120s',
    ])
  }
})

t.test('first rows that move on under faults show that the others wait', async (t) => {
  const result = await run('tables=plain', marking('text', "'DONE'", "'NEW'"))
  t.match(result, { verdict: 'inconclusive', hadFaults: true })
  t.match(result.inconclusive, [/jobs.state is still "NEW" in/, /add: --job-interval 120s$/])
})

t.test('rows that rest for the given interval are finished', async (t) => {
  const { atRestart: _, ...resting } = marking('boolean default false', '1', '0')
  t.equal((await run('tables=plain', { ...resting, jobInterval: 10_000 })).verdict, 'passed')
})

t.test('a table without a change does not keep a finished worker from a pass', async (t) => {
  const { verdict } = await run('tables=inbox workMs=330', { step, schema: UNUSED })
  t.equal(verdict, 'passed')
})

t.test('a job in memory gets its time to reach a table without a change', async (t) => {
  const schema = [
    'create table jobs (order_id text, state text)',
    "create table invoices as select 'old' as order_id",
    afterInsert('payments', "insert into jobs values (new.order_id, 'running')"),
  ]
  const resting = await run('tables=plain', { step, schema })
  t.equal(resting.verdict, 'passed')
  const healedMs = resting.timeline.find(({ text }) => text === 'all faults were healed')?.atMs ?? 0
  const finish = 'insert into invoices select order_id from jobs order by rowid desc limit 3'
  const late = await run('tables=plain', { step, schema, at: { [finish]: healedMs + 55_000 } })
  t.same([late.verdict, late.ignoreTables], ['inconclusive', ['invoices']])
  t.match(late.inconclusive[1], /--job-interval 60s$/)
})

t.test('a table that stays empty may be the output of a job that leaves no sign', async (t) => {
  const schema = [...UNUSED, 'create table invoices (id text)', 'create table mails (id text)']
  const first = await run('tables=plain', { step, schema })
  t.match(first, { verdict: 'inconclusive', hadFaults: true, ignoreTables: ['invoices', 'mails'] })
  t.match(first.inconclusive, [
    'what may yet reach the tables invoices, mails is not checked: no row has come so far',
    /--job-interval \d+s$/,
    "  if a loss or a double there does not matter, add: --ignore-table 'invoices,mails'",
  ])
  t.match(first.text, /^a table that stays empty rules out a pass; .* 'invoices,mails'$/m)
  const excused = await run('tables=plain', { step, schema, ignore: ['invoices', 'mails'] })
  t.equal(excused.verdict, 'passed')
})

t.test('the interval of a job excuses an empty table only once a job has shown', async (t) => {
  const schema = ['create table invoices (order_id text)', 'create table mails (id text)']
  const job = 'insert into invoices select order_id from payments where order_id not in invoices'
  const withJob = (ms: number) =>
    run('tables=plain', { schema, every: { [job]: ms }, jobInterval: 30_000 })
  t.match(await withJob(30_000), { verdict: 'passed', tables: ['invoices', 'payments'] })
  t.match(await withJob(600_000), { verdict: 'inconclusive', ignoreTables: ['invoices', 'mails'] })
})

t.test('a late table whose inputs all have their result needs a role', async (t) => {
  const extras: Extras = {
    schema: [
      'create table later (doc text)',
      afterInsert(
        'payments',
        "insert into later values (json_object('order_id', new.order_id, 'amount', new.amount))",
        'new.rowid = 60',
      ),
    ],
  }
  const first = await run('tables=plain', extras)
  t.match(first.inconclusive, [/add: --role later=dead-letters$/, /--job-interval \d+s$/])
  const second = await run('tables=plain', { ...extras, roles: { later: 'dead-letters' } })
  t.equal(second.verdict, 'passed')
})

t.test('a topic that was not checked needs an excuse, unless only a start writes it', async (t) => {
  const { inconclusive } = await run('tables=plain extra=tally')
  t.same(inconclusive, [
    'topic status is not checked: it got the ids of few or none of the inputs',
    '  if a loss or a double there does not matter, add: --role status=notice',
  ])
  t.equal(
    (await run('tables=plain extra=tally', { roles: { status: 'notice' } })).verdict,
    'passed',
  )
  t.equal((await run('tables=plain extra=greeting')).verdict, 'passed')
})

t.test('partitions that were never fetched are the advice, whatever the output is', async (t) => {
  for (const output of ['tables=plain', 'output=rows', 'output=total']) {
    const { inconclusive, text } = await run(
      `${output} hasGroup=false offsets=stored readsOne=true`,
    )
    t.equal(inconclusive[0], 'the application never fetched from orders-1, orders-2', output)
    t.notMatch(text, /--job-interval|--ignore-table/)
  }
})

t.test('a report with a loss does not say that every input has its output', async (t) => {
  const { violations, text } = await run('input=http output=outbox bug=early', {
    step: 'crash-before-call',
  })
  t.match(violations.slice(0, 1), [{ check: 'request-lost' }])
  t.match(text, /^skipped +the run does not show whether every input has its output$/m)
})
