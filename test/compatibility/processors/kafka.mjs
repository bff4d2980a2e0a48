// A processor in two processes on Apache Kafka, killed in turn; then a durable actor that moves between processes.
import { deepEqual, equal, rejects } from 'node:assert/strict'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { drive, report } from '../../src/driver/driver.ts'
import { Members } from '../../src/driver/members.ts'
import { clickCounts } from '../../src/processors/click-counts.ts'
import { ClickLoad } from '../../src/processors/click-load.ts'
import { account, deposit } from './account.mjs'

const [kills, bootstrap] = process.argv.slice(2)
const cluster = await Cluster.connect(bootstrap)
const load = await ClickLoad.start(cluster, 1)
const file = import.meta.resolve('./account.mjs')
const member = { bootstrap, file, run: { clickCounts: 4 }, system: { workers: 2 } }
const members = new Members(90_000, [member, member])
await drive({
  faults: {
    async 'kill -9'(round) {
      await members.all[round % 2].end('SIGKILL')
      // Every third time the survivor takes over alone first.
      if (round % 3 === 2) await members.shared(round % 2)
      members.start(round % 2)
    },
  },
  schedule: Number(kills),
  settle: () => members.shared().then(() => load.progress()),
})
const figures = JSON.stringify(await load.verify())
report(`exact totals on Apache Kafka across ${kills} kills of two processes: ${figures}`)

const system = await System.start({ workers: 1, cluster })
system.watch(() => {})
// The last record of each partition has closed all windows but its own.
const open = []
for await (const { key, state, partition } of system.processor(clickCounts).states())
  open.push([partition, key, state])
const last = [{ start: 1e12, end: 1e12 + 1000, state: { count: 1 } }]
deepEqual(
  open,
  [0, 1, 2, 3].map((partition) => [partition, 'end', last]),
)
report('the states that are listed on Apache Kafka are those of the open windows')
const ref = await system.spawn(account, 'ada')
for (let i = 0; i < 25; i++) await ref.ask.deposit(1n)
await system.killWorker(1)
equal(await ref.ask.deposit(1n), 26n)
report('a durable actor on Apache Kafka survives its thread')
equal(await members.all[0].call('use', 'deposit', 1000n), 1026n)
await rejects(ref.ask.deposit(1n), { code: 'ACTOR_FENCED' })
report('its instance in another process fences the first')
await Promise.all(members.all.map((each) => each.end('SIGKILL')))
equal(await deposit(system, 1n), 1027n)
report('its state survives that process')
await system.close()
await cluster.close()
