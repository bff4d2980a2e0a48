// A processor in two processes on Apache Kafka, killed in turn; then a durable actor that moves between processes.
import { equal, rejects } from 'node:assert/strict'
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { eventually } from '../../dist/eventually.js'
import { ClickLoad } from '../../dist/processors/click-load.js'
import { account } from './account.mjs'

const [bootstrap, kills] = [process.argv[2], Number(process.argv[3])]

function startMember() {
  const member = {
    child: fork(new URL('member.mjs', import.meta.url), [bootstrap]),
    partitions: [],
  }
  member.child.on('message', (message) => Object.assign(member, message))
  return member
}

async function kill({ child }) {
  child.kill('SIGKILL')
  await once(child, 'exit')
}

const cluster = await Cluster.connect(bootstrap)
const load = await ClickLoad.start(cluster, 1)
const members = [startMember(), startMember()]
const partitions = () => members.map((member) => member.partitions)
const isShared = () => partitions().every(({ length }) => length === 2)
for (let round = 0; round <= kills; round++) {
  await eventually('each process has two partitions', isShared, 90_000, partitions)
  await load.progress()
  if (round === kills) break
  await kill(members[round % 2])
  // Every third time the survivor takes over alone first.
  if (round % 3 === 2)
    await eventually('one has all', () => members[1 - (round % 2)].partitions.length === 4, 90_000)
  members[round % 2] = startMember()
}
console.log(
  `ok exact totals on Apache Kafka across ${kills} kills of two processes: ${JSON.stringify(await load.verify())}`,
)

const system = await System.start({ workers: 1, cluster })
system.watch(() => {})
const ref = await system.spawn(account, 'ada')
for (let i = 0; i < 25; i++) await ref.ask.deposit(1n)
await system.killWorker(1)
equal(await ref.ask.deposit(1n), 26n)
console.log('ok a durable actor on Apache Kafka survives its thread')
members[0].child.send('deposit')
await eventually(
  'the other process has deposited',
  () => members[0].balance === '1026',
  60_000,
  () => members[0].balance,
)
await rejects(ref.ask.deposit(1n), { code: 'ACTOR_FENCED' })
console.log('ok its instance in another process fences the first')
await Promise.all(members.map(kill))
equal(await (await system.spawn(account, 'ada')).ask.deposit(1n), 1027n)
console.log('ok its state survives that process')
await system.close()
await cluster.close()
