// Runs service.mjs under `chaos run`, and compares each verdict with a count of the service's ledger and its documents.
// Arguments: the ports of a single server and of a replica set's member, a folder, and the names of the runs.
import { deepStrictEqual, match, ok } from 'node:assert'
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { MongoClient } from 'mongodb'
import { check } from './check.mjs'

const [single, member, folder, ...names] = process.argv.slice(2)
const pathOf = (file) => fileURLToPath(new URL(file, import.meta.url))
const RUNS = {
  sound: { way: 'upsert', port: member, query: '?replicaSet=rs0', code: 0, says: /PASSED/ },
  doubled: { way: 'insert', port: single, code: 4, damage: 'doubled', says: /not idempotent/ },
  // Its address does not tell that the server is a replica set. Only through the proxy does it meet the error.
  swallowed: {
    way: 'swallow',
    port: member,
    flags: ['--step', 'statement-error'],
    code: 4,
    damage: 'lost',
    says: /swallow/,
  },
  sum: {
    way: 'increment',
    port: single,
    code: 4,
    damage: 'doubled',
    says: /sum of invoices\.amount/,
  },
  pushed: {
    way: 'push',
    port: single,
    flags: ['--topic', 'orders', '--step', 'redelivery'],
    code: 4,
    damage: 'doubled',
    says: /table invoices\.lines.* 1 violation,/s,
  },
  added: {
    way: 'addToSet',
    port: single,
    flags: ['--topic', 'orders', '--step', 'redelivery'],
    code: 0,
    says: /table invoices\.lines/,
  },
  // The server keeps the transaction of the crashed service for longer than `heal.within`.
  locked: {
    way: 'transaction',
    port: member,
    flags: ['--topic', 'orders', '--step', 'crash-after-call'],
    code: 0,
    says: /dead client's transaction/,
  },
  bypass: {
    way: 'upsert',
    port: member,
    hasOnlyPort: true,
    code: 6,
    says: /past the proxy.*directConnection=true/s,
  },
}

async function connected(port, work) {
  const client = new MongoClient(`mongodb://127.0.0.1:${port}/?directConnection=true`)
  return await work(client).finally(() => client.close())
}

function counted(way, ledger, documents) {
  const orders = new Map(
    ledger
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .map(({ id, amount }) => [id, amount]),
  )
  if (way === 'increment') {
    const excess = documents[0].amount - [...orders.values()].reduce((a, b) => a + b)
    return { orders: orders.size, lost: Math.max(0, -excess), doubled: Math.max(0, excess) }
  }
  const stored = new Set(documents.map(({ order }) => order))
  const lost = [...orders.keys()].filter((id) => !stored.has(id)).length
  return { orders: orders.size, lost, doubled: documents.length - stored.size }
}

async function judge(name) {
  const { way, port, query = '', flags = [], hasOnlyPort, code, damage, says } = RUNS[name]
  const url = `mongodb://127.0.0.1:${port}/${name}${query}`
  const env = {
    ...process.env,
    DATABASE: name,
    LEDGER: `${folder}/${name}.ledger`,
    MONGO_PORT: port,
    MONGO_URL: hasOnlyPort ? undefined : url,
  }
  const words = [
    ...[pathOf('../../../packages/actorlog/bin/actorlog.js'), 'chaos', 'run', '--timeout', '15m'],
    ...(hasOnlyPort ? ['--database', url, '--service', 'MONGO_PORT'] : ['--database', 'MONGO_URL']),
    ...flags,
    ...['--', process.execPath, pathOf('service.mjs'), way],
  ]
  const [exit, report] = await new Promise((resolve) =>
    execFile(process.execPath, words, { env, cwd: folder }, (error, out, log) =>
      resolve([error ? error.code : 0, log + out]),
    ),
  )
  writeFileSync(`${folder}/${name}.report`, report)
  ok(exit === code, `exit code ${exit}\n${report}`)
  match(report, says)
  const documents = await connected(port, (it) =>
    it.db(name).collection('invoices').find().toArray(),
  )
  const count = counted(
    way,
    readFileSync(env.LEDGER, 'utf8'),
    documents.flatMap((it) => it.lines ?? it),
  )
  deepStrictEqual(
    ['lost', 'doubled'].filter((it) => count[it] > 0),
    damage ? [damage] : [],
  )
  return `: ${JSON.stringify(count)}`
}

await connected(member, (it) =>
  it.db('admin').command({
    replSetInitiate: { _id: 'rs0', members: [{ _id: 0, host: `127.0.0.1:${member}` }] },
  }),
)
// The driver waits for a primary.
await (await MongoClient.connect(`mongodb://127.0.0.1:${member}/?replicaSet=rs0`)).close()
const waiting = names.length > 0 ? names.filter((it) => it !== 'reading') : Object.keys(RUNS)
const work = async () => {
  for (let name = waiting.shift(); name; name = waiting.shift())
    await check(name, () => judge(name))
}
await Promise.all([work(), work(), work()])
