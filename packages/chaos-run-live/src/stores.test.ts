// What the clients of databases print, commands that fail, and the calls of a receiver.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { StorePlan } from '@actorlog/chaos/plan'
import { FinalLogs, NO_TABLE } from '@actorlog/chaos-run'
import { openStores, storedIds, storedTotal } from '@actorlog/chaos-run/stores'
import t from 'tap'
import { execute } from './expect-command.ts'
import { canonical } from './receiver.ts'
import { storeDoors } from './store-doors.ts'

const over = new AbortController()
const folder = mkdtempSync(join(tmpdir(), 'actorlog-stores-'))
t.teardown(() => {
  over.abort()
  rmSync(folder, { recursive: true })
})
const context = {
  env: { ...process.env, API: 'https://pay.example/v1' },
  signal: over.signal,
  now: () => 0,
}
const node = (script: string) => [process.execPath, '-e', script]

async function opened(plan: StorePlan) {
  const stores = await openStores({ stores: [plan] }, storeDoors(context))
  const read = async () => {
    const logs = new FinalLogs(['key'])
    await stores.copyTo(logs, true)
    return logs.all[0]?.problem ?? logs.all[0]?.records.map(({ text }) => text?.key)
  }
  return { ...stores, ...stores.inWorld(), read }
}

t.test('the usual forms of output give the same ids', async (t) => {
  const forms = {
    plain: 'a-1\n22\n',
    'CRLF and a byte order mark': '\ufeffa-1\r\n22\r\n',
    psql: ' order_id \n----------\n a-1\n       22\n(2 rows)\n\n',
    'psql -A': 'id2\na-1\n22\n(2 rows)\n',
    'psql -t': ' a-1\n  22\n \n\n',
    'mysql, and CSV': 'order_id\na-1\nNULL\n22\n',
    'mysql -t': '+-----+\n| id1 |\n+-----+\n| a-1 |\n|  22 |\n+-----+\n2 rows in set (0.00 sec)\n',
    'mysql -tN': '+-----+\n| a-1 |\n|  22 |\n+-----+\n',
    'sqlite3 -box': '┌─────┐\n│ id  │\n├─────┤\n│ a-1 │\n│ 22  │\n└─────┘\n',
    'sqlite3 -markdown': '| id  |\n|-----|\n| a-1 |\n| 22  |\n',
    'sqlite3 -quote': "'a-1'\n22\n",
    'redis-cli': '1) "a-1"\n2) "22"\n',
    'psql in German': ' id\n----\n a-1\n 22\n(2 Zeilen)\n',
    'MariaDB 10.11': 'id2\na-1\n22\nNULL\n',
    'MariaDB 10.11 -t': '+------+\n| id2  |\n+------+\n| a-1  |\n| 22   |\n| NULL |\n+------+\n',
  }
  for (const [name, text] of Object.entries(forms))
    t.same(storedIds(text, 'select id2 from invoices'), ['a-1', '22'], name)
  for (const text of [
    '',
    '\n',
    ' id \n----\n(0 rows)\n',
    'id\n(0 rows)\n',
    'id\n',
    '(empty array)\n',
  ])
    t.same(storedIds(text), [], JSON.stringify(text))
})

t.test('other output is refused with its cause', async (t) => {
  for (const [text, cause] of [
    ['a-1|417\n', /several columns/],
    ['id\tamount\na-1\t417\n', /several columns/],
    ['[{"id":1}]', /JSON/],
    ['-[ RECORD 1 ]\nid | 1\n', /each field on a line/],
    ['WRONGTYPE Operation against a key\n', /an error.*WRONGTYPE/],
    ['CLUSTERDOWN The cluster is down\n', /an error.*CLUSTERDOWN/],
    ['Server is not ready\n', /a message/],
    ['(integer) 5\n', /a count/],
    ['a\0-\x001\0', /not UTF-8/],
  ] as const)
    t.throws(() => storedIds(text), cause)
  t.throws(() => storedIds('17\na-1\n', 'redis-cli -p 1 sscan ids 0'), /one page/)
  t.throws(() => storedIds('1\n2\n', 'psql -c "select id from t limit 2"'), /LIMIT/)
  t.same(storedIds('1\n', 'psql -c "select id from t limit 2"'), ['1'])
  t.same(storedIds('a-1\n', 'redis-cli --scan --pattern a-*'), ['a-1'])
})

t.test('only a missing table, database or file counts as an empty store', async (t) => {
  for (const [said, isEmpty] of [
    ['ERROR:  relation "invoices" does not exist', true],
    ["ERROR 1146 (42S02) at line 1: Table 't.nope' doesn't exist", true],
    ["ERROR 1049 (42000): Unknown database 'nodb'", true],
    ['cat: ids: No such file or directory', true],
    ['ERROR:  column "orderid" does not exist', false],
    ['FATAL:  role "x" does not exist', false],
    ['connection to server on socket "/x" failed: No such file or directory', false],
  ] as const)
    t.equal(NO_TABLE.test(said), isEmpty, said)
})

t.test('rows of earlier runs do not count, and their numbers are not used again', async (t) => {
  const path = join(folder, 'rows')
  const stored = node(`process.stdout.write(fs.readFileSync(${JSON.stringify(path)}))`)
  const fresh = await opened({ name: 'the store', stored })
  writeFileSync(path, 'a-1\na-2\n')
  t.same(await fresh.read(), ['a-1', 'a-2'], 'a file that did not exist was empty')
  const again = await opened({ name: 'the store', stored })
  writeFileSync(path, 'a-2\na-3\na-1\na-3\n')
  t.same(await again.read(), ['a-3', 'a-3'])
  t.ok((again.firstNumber ?? 0) > 10_000)
})

t.test('a command that fails, hangs or prints without end gives no rows', async (t) => {
  const read = async (script: string) =>
    (await opened({ name: 'the store', stored: node(script) })).read()
  t.match(await read('console.error("refused"); process.exitCode = 2'), /code 2: refused$/)
  t.match(await read('console.error("psql: error: no password")'), /it failed: psql: error/)
  const endless = node('setInterval(() => console.log("a".repeat(999)))')
  await t.rejects(execute(endless, context, { ms: 600_000, characters: 999 }), /more than 999/)
  await t.rejects(execute(node('setInterval(() => {}, 999)'), context, { ms: 1 }), /did not end/)
})

t.test('a receiver counts a call once for each key, and no reads', async (t) => {
  const { env, read } = await opened({ name: 'the receiver', receiver: 'API' })
  t.match(env['API'], /^http:\/\/127\.0\.0\.1:\d+\/v1$/)
  for (const [method, path, key] of [
    ['POST', 'a', 'k'],
    ['POST', 'a', 'k'],
    ['POST', 'b'],
    ['POST', 'b'],
    ['POST', 'a?t=2', 'k'],
    ['PUT', 'c'],
    ['GET', 'd'],
  ] as const)
    await (
      await fetch(`${env['API']}/${path}`, {
        method,
        headers: key ? { 'Idempotency-Key': key } : {},
      })
    ).json()
  t.same(await read(), ['POST /v1/a', 'POST /v1/b', 'POST /v1/b', 'PUT /v1/c'])
})

t.test('a receiver refuses a key that comes with another body, and says so', async (t) => {
  const { env, read, notes } = await opened({ name: 'the receiver', receiver: 'API' })
  const call = async (body: string) =>
    (await fetch(`${env['API']}`, { method: 'POST', body, headers: { 'Idempotency-Key': 'k' } }))
      .status
  t.same([await call('o-1'), await call('o-1'), notes()], [200, 200, []])
  t.same([await call('o-2'), await read()], [422, ['POST /v1']])
  t.match(notes(), [{ summary: /422/, story: [{ text: /the key k and another body/ }] }])
})

t.test('a total is read as the clients of databases print it', async (t) => {
  const printed = [
    ' sum \n-----\n 12.5\n(1 row)\n',
    '(integer) 12',
    '"12"',
    '$1,200.50',
    ' sum\n---\n\n(1 row)',
    'SUM(balance)\nNULL',
    '-3',
  ]
  t.same(printed.map(storedTotal), [12.5, 12, 12, 1200.5, 0, 0, -3])
  for (const text of ['1\n2', '1|2', 'ERR wrong type', 'NaN', 'ERROR\n', '9007199254740993'])
    t.throws(() => storedTotal(text), /it printed/)
})

t.test('bodies with the same fields in another order are the same call', async (t) => {
  const isSame = (a: string, b: string, type = '') =>
    canonical(Buffer.from(a), type) === canonical(Buffer.from(b), type)
  t.ok(isSame('{"a":1,"b":{"c":2,"d":3}}', '{ "b": {"d":3,"c":2}, "a":1 }'))
  t.ok(isSame('a=1&b=x+y', 'b=x%20y&a=1', 'application/x-www-form-urlencoded'))
  t.notOk(isSame('a=%E4', 'a=%F6', 'application/x-www-form-urlencoded'))
  t.notOk(isSame('[1,2]', '[2,1]'))
  t.notOk(isSame('{"id":9007199254740993}', '{"id":9007199254740992}'))
})
