// node rounds.mjs ORDERS KILLS [BOOTSTRAP PID COMMAND…], in the project that `run` has installed.
// Without a bootstrap address it starts our cluster. With one, it kills that broker's process and starts COMMAND.
import assert from 'node:assert/strict'
import { fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { eventually } from './eventually.js'
import { judge, madeAgain, PLANS } from './judge.mjs'
import { Mock } from './mock.mjs'
import { order } from './order.js'

const [count, kills, foreign, foreignPid, command, ...commandArguments] = process.argv.slice(2)
const here = (name) => fileURLToPath(new URL(name, import.meta.url))
const CHECKS = {
  ends: 'each order ends once, as its plan says',
  repeats: 'no finished step is repeated',
  compensations: 'each failed order is compensated, and no other',
}
// A declined card takes the example's eight attempts, which is a minute and a half.
const plans = Object.keys(PLANS).filter((plan) => plan !== 'declined' || kills > 1)

// The second version adds a step, as the manual advises.
const second = readFileSync(here('order.js'), 'utf8')
  .replace('retry: {', 'version: 2, retry: {')
  .replace(
    'try {',
    "try { if (this.version >= 2) await this.step('check', ({ key }) => shop.check(cart, key));",
  )
assert.match(second, /version: 2.*shop\.check/s)
writeFileSync(here('order-2.js'), second)

const own = foreign
  ? undefined
  : await Cluster.start({ brokers: 3, port: 'auto', storage: 'durable', dir: here('data') })
const bootstrap = foreign ?? own.bootstrapServers
const client = await Cluster.connect(bootstrap, { onEvent: () => {} })
const system = await System.start({ workers: 0, cluster: client })
// The failures of tells are handled where they are made.
system.watch(() => {})

const orders = new Map()
const runOf = (id) => system.workflow(order, id)
const mock = new Mock((id) => orders.get(id).plan, review)
const env = { ...process.env, SHOP_URL: await mock.listen() }

/** Repeats a call whose outcome a fault has left unknown, as a user would. */
async function persist(call) {
  for (;;) {
    try {
      return await call()
    } catch (error) {
      if (error.outcome !== 'unknown') throw error
    }
  }
}

function review(id) {
  const { plan } = orders.get(id)
  const run = runOf(id).with({ idempotencyKey: 'review' })
  if (plan === 'cancelled in a step') return persist(() => run.cancel())
  if (plan === 'approved early') return undefined
  return persist(() => run.signal('review', !plan.endsWith('rejected')))
}

const outcomeOf = (id) =>
  persist(() => runOf(id).result()).catch((error) => `${error.code}: ${error.message}`)

async function place() {
  const it = { id: `o-${orders.size}`, plan: plans[orders.size % plans.length] }
  const run = runOf(it.id)
  orders.set(it.id, it)
  if (it.plan === 'approved early')
    await persist(() => run.with({ idempotencyKey: 'review' }).signal('review', true))
  // Twice, which must start one run.
  for (const _ of [1, 2]) await persist(() => run.start({ id: it.id, regretMs: 500 }))
  void outcomeOf(it.id).then((outcome) => Object.assign(it, { outcome, endSeenAt: Date.now() }))
}

const members = []
let broker = { pid: Number(foreignPid) }
process.on('exit', () => {
  for (const child of members) child.kill('SIGKILL')
  broker.kill?.('SIGKILL')
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1))

const open = () => [...orders.values()].filter(({ outcome }) => outcome === undefined)
const until = (what, isTrue) => eventually(what, isTrue, 300_000, () => open().slice(0, 5))

/** The second runs its partitions on a worker thread. */
async function startMember(at, file) {
  members[at] = fork(here('member.mjs'), [bootstrap, file, `${at}`], { env })
  await once(members[at], 'message')
}

async function isShared() {
  const [group] = await client.admin.describeGroups(['entity.workflow.order']).catch(() => [])
  const shares = group?.members.map(({ assignment }) => assignment.length)
  return group?.state === 'Stable' && `${shares}` === '4,4'
}

/** Each gets the function that lets the shop answer the steps that are under way. */
const FAULTS = {
  async deployment(at, release) {
    const exited = once(members[at], 'exit')
    members[at].kill('SIGTERM')
    release()
    assert.deepEqual(await exited, [0, null])
    await startMember(at, './order-2.js')
  },
  async 'kill -9'(at, release) {
    members[at].kill('SIGKILL')
    await once(members[at], 'exit')
    release()
    await startMember(at, './order-2.js')
  },
  async 'killed broker'(_, release, round) {
    if (own === undefined) {
      process.kill(broker.pid, 'SIGKILL')
      release()
      broker = spawn(command, commandArguments, { stdio: 'ignore' })
      return await persist(() => runOf('o-0').status())
    }
    const fault = await own.chaos.kill((round % 3) + 1)
    release()
    await Promise.all([...orders.keys()].map((id) => persist(() => runOf(id).status())))
    await fault.heal()
    await own.until.healthy({ timeout: '120s' })
  },
}

function report(name, wrong) {
  console.log(wrong.length === 0 ? `ok ${name}` : `FAILED ${name}: ${wrong.slice(0, 5).join('; ')}`)
}

const faults = ['deployment', 'deployment']
for (let round = 0; round < kills; round++) faults.push('kill -9', 'killed broker')
await Promise.all([0, 1].map((at) => startMember(at, './order.js')))
for (const [round, name] of faults.entries()) {
  const at = name === 'deployment' ? round : (round >> 1) % 2
  const total = Math.ceil((count * (round + 1)) / faults.length)
  await until('each process has four partitions', isShared)
  // The earlier orders are at all stages when the fault comes, and the process that it hits is in a step.
  while (orders.size < total - 6) await place()
  const release = mock.delay()
  while (orders.size < total) await place()
  const isInStep = () => mock.delayed.some(({ pid }) => pid === members[at].pid)
  // All of those may have gone to the other process.
  while (!isInStep()) await eventually('it is in a step', isInStep, 5000).catch(place)
  await FAULTS[name](at, release, round)
  console.log(
    `${name}: ${open().length} of ${orders.size} orders are open after ${Math.round(process.uptime())} s`,
  )
  if (round !== 1) continue
  const isSlow = ({ plan }) => plan === 'declined'
  await until('the orders of the deployment have ended', () => open().every(isSlow))
  report(
    'a rolling deployment repeats no step at all',
    madeAgain(mock.calls).map((it) => `${it.action} of ${it.id}`),
  )
}
await until('all orders have ended', () => open().length === 0)

const ended = await Promise.all(
  [...orders.values()].map(async (it) => {
    const { version } = await persist(() => runOf(it.id).status())
    return { ...it, version, outcomeAgain: await outcomeOf(it.id) }
  }),
)
const wrong = judge(ended, mock.calls)
for (const [check, name] of Object.entries(CHECKS)) report(name, wrong[check])
const interrupted = madeAgain(mock.calls).length
const shipped = ended.filter(({ outcome }) => outcome.startsWith('ship ')).length
const ofSecond = ended.filter(({ version }) => version === 2).length
console.log(
  `${ended.length} orders, ${ofSecond} of the second version; ${shipped} shipped; ${mock.calls.length} requests, ${interrupted} of them made again after a kill`,
)

// What an engine would do that forgets a step, starts a run twice, or skips a compensation.
const [first] = mock.calls
const planted = judge(ended, [
  ...mock.calls.filter(({ action }) => action !== 'refund'),
  { ...first, sentAt: Date.now() + 1 },
  { ...first, key: 'of a second run' },
])
report(
  'each check fails on planted mistakes',
  Object.keys(CHECKS).filter((check) => planted[check].length === 0),
)
process.exit()
