// node kills.mjs BOOTSTRAP PID COMMAND…, in the project that `run` has installed. PID is the broker's, and COMMAND starts it.
import { fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { cart } from './cart.js'
import { eventually } from './eventually.js'
import { CALLS } from './services.js'

const CARTS = 8
const NIGHT_MS = 3000
const [bootstrap, brokerPid, command, ...commandArguments] = process.argv.slice(2)
const cluster = await Cluster.connect(bootstrap, { onEvent: () => {} })
const system = await System.start({ workers: 0, cluster })
// The failures of tells are handled where they are made.
system.watch(() => {})

const members = []
let broker
process.on('exit', () => {
  for (const child of [...members, broker]) child?.kill('SIGKILL')
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1))

/** The second runs its partitions on a worker thread. */
async function startMember(at) {
  members[at] = fork(fileURLToPath(new URL('member.mjs', import.meta.url)), [bootstrap, `${at}`])
  await once(members[at], 'message')
}

/** Repeats a call whose outcome a fault has left unknown, as a user would. */
async function persist(call) {
  for (;;) {
    try {
      return await call()
    } catch (error) {
      if (error.outcome !== 'unknown' && error.code !== 'ACTOR_ASK_DEADLINE') throw error
    }
  }
}

let isShopping = true
const carts = Array.from({ length: CARTS }, (_, at) => ({ id: `c${at}`, items: [], answers: [] }))

async function shop(it) {
  const run = system.workflow(cart, it.id)
  await persist(() => run.start())
  while (isShopping) {
    const item = `${it.id}-${it.items.length}`
    it.items.push(item)
    it.answers.push(await persist(() => run.with({ idempotencyKey: item }).ask('add', item)))
  }
  await persist(() => run.with({ idempotencyKey: 'checkout' }).signal('checkout'))
  it.result = await persist(() => run.result())
}

const calls = () => readFileSync(CALLS, 'utf8').trim().split('\n').map(JSON.parse)

/** Until each cart has got further answers, and a night that had not come yet has had its mail. */
async function untilBusy() {
  const [before, now] = [carts.map(({ answers }) => answers.length), new Date().toISOString()]
  const isBusy = () =>
    carts.every(({ answers }, at) => answers.length > before[at] + 1) &&
    calls().some(({ what }) => what.startsWith('mail ') && what > `mail ${now}`)
  await eventually('the carts and the job go on', isBusy, 300_000)
}

await Promise.all([0, 1].map(startMember))
const shopping = Promise.all(carts.map(shop))
for (const killed of [[0], [1], 'broker', [0, 1]]) {
  await untilBusy()
  if (killed === 'broker') {
    process.kill(Number(brokerPid), 'SIGKILL')
    broker = spawn(command, commandArguments, { stdio: 'ignore' })
  } else {
    for (const at of killed) members[at].kill('SIGKILL')
    await Promise.all(killed.map(startMember))
  }
  console.log(`killed ${killed} after ${Math.round(process.uptime())} s`)
}
await untilBusy()
isShopping = false
await shopping

const CHECKS = {
  'each ask is applied once, and gets its own answer': () =>
    carts.every(
      ({ items, answers, result }) =>
        `${result}` === `${items}` && answers.every((answer, at) => answer === at + 1),
    ),
  'each call has one key': (all) =>
    new Set(all.map(({ what }) => what)).size === new Set(all.map(({ key }) => key)).size,
  'each night has one run, and none overlap': (all) => {
    const seen = all.map(({ what }) => what).filter((what) => !what.startsWith('reserve'))
    const first = Date.parse(seen[0].split(' ')[1])
    const wanted = (at) =>
      `${at % 2 ? 'mail' : 'report'} ${new Date(first + (at >> 1) * NIGHT_MS).toISOString()}`
    // An attempt that a kill has interrupted is made again.
    return seen.filter((what, at) => what !== seen[at - 1]).every((it, at) => it === wanted(at))
  },
}
const all = calls()
const report = (name, holds) => console.log(`${holds ? 'ok' : 'FAILED'} ${name}`)
for (const [name, holds] of Object.entries(CHECKS)) report(name, holds(all))
const count = (word) => new Set(all.flatMap(({ what }) => (what.startsWith(word) ? what : []))).size
const again = all.length - count('')
console.log(`${count('reserve')} asks and ${count('mail')} nights; ${again} calls were made again`)

// What an engine would do that applies an ask twice, and starts a run twice.
carts[0].result.push(carts[0].items[0])
const planted = [...all, { ...all.find(({ what }) => what.startsWith('report')), key: 'second' }]
report('each check fails on planted mistakes', !Object.values(CHECKS).some((it) => it(planted)))
process.exit()
