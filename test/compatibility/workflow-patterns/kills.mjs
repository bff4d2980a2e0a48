// node kills.mjs BOOTSTRAP PID COMMAND…, in the project that `run` has installed. PID is the broker's, and COMMAND starts it.

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { startBrokers } from '../../src/driver/brokers.ts'
import { drive, persist, report, reportJudged, say } from '../../src/driver/driver.ts'
import { Members } from '../../src/driver/members.ts'
import { cart } from './cart.js'
import { CALLS } from './services.js'

const CARTS = 8
const NIGHT_MS = 3000
const brokers = await startBrokers(process.argv.slice(2), {})
const { bootstrap } = brokers
const cluster = await Cluster.connect(bootstrap, { onEvent: () => {} })
const system = await System.start({ workers: 0, cluster })
// The failures of tells are handled where they are made.
system.watch(() => {})

// The second runs its partitions on a worker thread.
const file = fileURLToPath(new URL('application.mjs', import.meta.url))
const members = new Members(
  300_000,
  [0, 1].map((workers) => ({ bootstrap, file, run: { cart: 8, nightly: 8 }, system: { workers } })),
)

const outcomeOf = (call) => persist(call, ['ACTOR_ASK_DEADLINE'])

let isShopping = true
const carts = Array.from({ length: CARTS }, (_, at) => ({ id: `c${at}`, items: [], answers: [] }))

async function shop(it) {
  const run = system.workflow(cart, it.id)
  await outcomeOf(() => run.start())
  while (isShopping) {
    const item = `${it.id}-${it.items.length}`
    it.items.push(item)
    it.answers.push(await outcomeOf(() => run.with({ idempotencyKey: item }).ask('add', item)))
  }
  await outcomeOf(() => run.with({ idempotencyKey: 'checkout' }).signal('checkout'))
  it.result = await outcomeOf(() => run.result())
}

const calls = () => readFileSync(CALLS, 'utf8').split('\n').slice(0, -1).map(JSON.parse)

/** Until each cart has got further answers, and a night that had not come yet has had its mail. */
async function untilBusy() {
  const [before, now] = [carts.map(({ answers }) => answers.length), new Date().toISOString()]
  const isBusy = () =>
    carts.every(({ answers }, at) => answers.length > before[at] + 1) &&
    calls().some(({ what }) => what.startsWith('mail ') && what > `mail ${now}`)
  await members.until('the carts and the job go on', isBusy)
}

const shopping = Promise.all(carts.map(shop))
await drive({
  faults: {
    'kill -9': (round) => members.replace(round, 'SIGKILL'),
    'killed broker': (round) => brokers.kill(round, async () => {}),
    'kill -9 of both': () => Promise.all([0, 1].map((at) => members.replace(at, 'SIGKILL'))),
  },
  schedule: ['kill -9', 'kill -9', 'killed broker', 'kill -9 of both'],
  settle: () => members.shared().then(untilBusy),
})
isShopping = false
await shopping

const distinct = (all, field) => new Set(all.map((it) => it[field])).size

function judge(all) {
  const isRight = ({ items, answers, result }) =>
    `${result}` === `${items}` && answers.every((answer, at) => answer === at + 1)
  // An attempt that a kill has interrupted is made again.
  const nights = all
    .map(({ what }) => what)
    .filter((what) => !what.startsWith('reserve'))
    .filter((what, at, seen) => what !== seen[at - 1])
  const first = Date.parse(nights[0].split(' ')[1])
  const wanted = (at) =>
    `${at % 2 ? 'mail' : 'report'} ${new Date(first + (at >> 1) * NIGHT_MS).toISOString()}`
  const [whats, keys] = [distinct(all, 'what'), distinct(all, 'key')]
  return {
    'each ask is applied once, and gets its own answer': carts.flatMap((it) =>
      isRight(it) ? [] : it.id,
    ),
    'each call has one key': whats === keys ? [] : [`${whats} calls have ${keys} keys`],
    'each night has one run, and none overlap': nights.filter((it, at) => it !== wanted(at)),
  }
}

const all = calls()
const count = (word) =>
  distinct(
    all.filter(({ what }) => what.startsWith(word)),
    'what',
  )
say(
  `${count('reserve')} asks and ${count('mail')} nights; ${all.length - count('')} calls were made again`,
)
report(
  'there is no dead letter',
  members.failures.filter((it) => it.startsWith('deadLetter')),
)
// What an engine would do that applies an ask twice, and starts a run twice.
await reportJudged(judge(all), () => {
  carts[0].result.push(carts[0].items[0])
  return judge([...all, { ...all.find(({ what }) => what.startsWith('report')), key: 'second' }])
})
process.exit()
