// `chaos run --database` from end to end, with a file of SQLite. Servers are in test/compatibility/databases.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(600_000)
const home = new CommandHome()
t.teardown(() => home.end())
const [application, feed] = [join(home.folder, 'billing.mjs'), join(home.folder, 'orders.jsonl')]
writeFileSync(feed, '{"id":"o-{{n}}","amount":{{random}}}\n')
writeFileSync(
  application,
  `import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
  import initSqlJs from ${JSON.stringify(import.meta.resolve('sql.js'))}
  import { Cluster } from ${JSON.stringify(new URL('../../actorlog/src/index.ts', import.meta.url).href)}
  const [path, insert] = process.argv.slice(2)
  const db = new (await initSqlJs()).Database(existsSync(path) ? readFileSync(path) : undefined)
  db.run('create table if not exists invoices (ref text, kind text)')
  const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
  const consumer = cluster.consumer({ topics: 'orders', group: 'billing', from: 'earliest', commit: 'manual' })
  for await (const { value, headers } of consumer) {
    const unless = insert === 'once' ? 'where ?1 not in (select ref from invoices)' : ''
    if (String(headers.get('type')) === 'created') db.run(\`insert into invoices select ?1, 'x' \${unless}\`, [JSON.parse(value).id])
    writeFileSync(path + '.new', db.export())
    renameSync(path + '.new', path)
    await consumer.commit()
  }`,
)

function run(file: string, insert: string, ...flags: string[]) {
  const path = join(home.folder, file)
  const common = ['--step', 'redelivery', '--feed', `orders=${feed}`, '--database', path]
  return home.run(
    'chaos',
    'run',
    ...common,
    ...flags,
    '--',
    process.execPath,
    application,
    path,
    insert,
  )
}

t.test('the table is found, and its printed query finds the same bug among old rows', async (t) => {
  const found = await run('a.db', 'always', '-H', 'type=created')
  t.match(found, { code: 4, stdout: /reached table invoices \(ref\) more than once/ })
  t.match(
    found.stdout,
    /check only that each input has a row: add --ignore-table '?invoices:count'?\n/,
  )
  const [, query = ''] = /--stored '(.*)'/.exec(found.stderr) ?? []
  t.equal(query, 'select "ref" from "invoices"')
  const pasted = await run('a.db', 'always', '-H', 'type:created', '--stored', query)
  t.match(pasted, { code: 4, stdout: /reached the store more than once/ })
  t.match(await run('a.db', 'once', '--header', 'type: created'), { code: 0 })
})

t.test('without a row, the report says where it has looked', async (t) => {
  t.match(await run('b.db', 'once'), {
    code: 6,
    stdout: /found in the SQLite file .*b\.db.*looked in the table invoices, and saw no change/s,
  })
})

t.test('an excuse that fits nothing gets a warning', async (t) => {
  t.match(await run('c.db', 'once', '-H', 'type=created', '--ignore-table', 'invoices.knid'), {
    stderr:
      /invoices.knid\W? names no table or column so far; the search has found the table invoices/,
  })
})

t.test('a mistake in the options is named before anything starts', async (t) => {
  const mistakes: [string[], RegExp][] = [
    [['--database', 'NO_SUCH_URL'], /NO_SUCH_URL: the variable is not set/],
    [['--database', 'redis://:hunter22@localhost'], /^(?!.*hunter22).*address of redis/s],
    [['--stored', 'select id from orders'], /add --database/],
    [['--ignore-table', 'sessions'], /needs a database; add --database/],
    [['--job-interval', '30s'], /needs a database; add --database/],
    [['--database', 'a.db', '--job-interval', '1h'], /at most 5m/],
    [['-H', 'type:created'], /--header needs --feed/],
  ]
  for (const [flags, stderr] of mistakes)
    t.match(await home.run('chaos', 'run', ...flags, '--', process.execPath), { code: 2, stderr })
})
