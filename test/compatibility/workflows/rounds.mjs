// node rounds.mjs ORDERS KILLS [BOOTSTRAP PID COMMAND…], in the project that `run` has installed.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { startBrokers } from '../../src/driver/brokers.ts'
import { drive, persist, report, reportJudged, say } from '../../src/driver/driver.ts'
import { Members } from '../../src/driver/members.ts'
import { judge, madeAgain, PLANS } from './judge.mjs'
import { Mock } from './mock.mjs'
import { order } from './order.js'

const [count, kills, ...foreign] = process.argv.slice(2)
const here = (name) => fileURLToPath(new URL(name, import.meta.url))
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

const brokers = await startBrokers(foreign, { dir: here('data') })
const { bootstrap } = brokers
const client = await Cluster.connect(bootstrap, { onEvent: () => {} })
const system = await System.start({ workers: 0, cluster: client })
// The failures of tells are handled where they are made.
system.watch(() => {})

const orders = new Map()
const runOf = (id) => system.workflow(order, id)
const mock = new Mock((id) => orders.get(id).plan, review)
const env = { SHOP_URL: await mock.listen() }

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

// The second runs its partitions on a worker thread.
const first = { bootstrap, env, file: here('order.js'), run: { order: 8 } }
const members = new Members(
  300_000,
  [0, 1].map((workers) => ({ ...first, system: { workers } })),
)
const open = () => [...orders.values()].filter(({ outcome }) => outcome === undefined)
const until = (what, isTrue) => members.until(what, isTrue, () => open().slice(0, 5))
const statusOf = (id) => persist(() => runOf(id).status())

async function isStable() {
  const [group] = await client.admin.describeGroups(['entity.workflow.order']).catch(() => [])
  const shares = group?.members.map(({ assignment }) => assignment.length)
  return group?.state === 'Stable' && `${shares}` === '4,4'
}

/**
 * Places the round's orders. The earlier ones are at all stages when the fault comes, and the process that it hits is
 * in a step. Resolves with the function that lets the shop answer the steps that are under way.
 */
async function inStep(round, at) {
  const total = Math.ceil((count * (round + 1)) / schedule.length)
  while (orders.size < total - 6) await place()
  const release = mock.delay()
  while (orders.size < total) await place()
  const isInStep = () => mock.delayed.some(({ pid }) => pid === members.all[at].process.pid)
  // All of those may have gone to the other process.
  const attempt = () => eventually(isInStep, { timeoutMs: 5000 }).catch(place).then(isInStep)
  await eventually(attempt, { what: 'it is in a step', timeoutMs: 600_000 })
  return release
}

const file = here('order-2.js')
const schedule = ['deployment', 'deployment']
for (let round = 0; round < kills; round++) schedule.push('kill -9', 'killed broker')
await drive({
  faults: {
    async deployment(round) {
      const release = await inStep(round, round)
      await Promise.all([members.replace(round, 'SIGTERM', { file }), release()])
      if (round === 0) return
      const isSlow = ({ plan }) => plan === 'declined'
      await until('the orders of the deployment have ended', () => open().every(isSlow))
      const repeated = madeAgain(mock.calls).map((it) => `${it.action} of ${it.id}`)
      report('a rolling deployment repeats no step at all', repeated)
    },
    async 'kill -9'(round) {
      const release = await inStep(round, (round >> 1) % 2)
      await members.replace((round >> 1) % 2, 'SIGKILL')
      release()
    },
    async 'killed broker'(round) {
      const release = await inStep(round, (round >> 1) % 2)
      await brokers.kill(round, () => Promise.all([release(), ...[...orders.keys()].map(statusOf)]))
    },
  },
  schedule,
  async settle() {
    await members.shared()
    await until('each process has four partitions', isStable)
    return `${open().length} of ${orders.size} orders are open`
  },
})
await until('all orders have ended', () => open().length === 0)

const ended = await Promise.all(
  [...orders.values()].map(async (it) => {
    const { version } = await statusOf(it.id)
    return { ...it, version, outcomeAgain: await outcomeOf(it.id) }
  }),
)
const deadLetters = members.failures.filter((it) => it.startsWith('deadLetter'))
report('there is no dead letter', deadLetters)
const interrupted = madeAgain(mock.calls).length
const shipped = ended.filter(({ outcome }) => outcome.startsWith('ship ')).length
const ofSecond = ended.filter(({ version }) => version === 2).length
say(
  `${ended.length} orders, ${ofSecond} of the second version; ${shipped} shipped; ${mock.calls.length} requests, ${interrupted} of them made again after a kill`,
)

// What an engine would do that forgets a step, starts a run twice, or skips a compensation.
const planted = [
  ...mock.calls.filter(({ action }) => action !== 'refund'),
  { ...mock.calls[0], sentAt: Date.now() + 1 },
  { ...mock.calls[0], key: 'of a second run' },
]
await reportJudged(judge(ended, mock.calls), () => judge(ended, planted))
process.exit()
