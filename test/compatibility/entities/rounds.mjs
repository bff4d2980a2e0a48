// node rounds.mjs FOLDER ACCOUNTS ROUNDS [BOOTSTRAP PID COMMAND…]
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Client } from '@actorlog/client'
import { describeEntityKind } from '@actorlog/stateful-system'
import { System } from 'actorlog/actors'
import { startBrokers } from '../../src/driver/brokers.ts'
import { drive, report, reportJudged, say } from '../../src/driver/driver.ts'
import { Members } from '../../src/driver/members.ts'
import { account, LEDGER, SESSION_MS } from './bank.mjs'
import { judge } from './judge.mjs'
import { Load } from './load.mjs'

const [folder, accounts, rounds, ...foreign] = process.argv.slice(2)
const config = { 'group.min.session.timeout.ms': 1000 }
const brokers = await startBrokers(foreign, { dir: join(folder, 'data'), config })
const { bootstrap } = brokers
const client = await Client.connect(bootstrap, { onEvent: () => {} })
const system = await System.start({ workers: 0, cluster: client })
// The load gets the failures of its tells itself.
system.watch(() => {})
await client.admin.createTopics({ name: LEDGER, partitions: 1, replicas: brokers.count })

// The first keeps its state in memory, the others on disk.
const stateDirs = [undefined, join(folder, 'state-1'), join(folder, 'state-2')]
const bank = { bootstrap, file: import.meta.resolve('./bank.mjs'), run: { account: 6 } }
const members = new Members(
  180_000,
  stateDirs.map((stateDir) => ({ ...bank, system: { workers: 2, stateDir } })),
)
await members.shared()
const load = new Load(system, client, {
  accounts: Number(accounts),
  describe: () => describeEntityKind(client, account.name),
})
await drive({
  faults: {
    'kill -9': (round) => members.replace(round % 3, 'SIGKILL'),
    async pause(round) {
      members.all[round % 3].process.kill('SIGSTOP')
      await setTimeout(SESSION_MS)
      await members.shared(round % 3)
      await load.progress()
      members.all[round % 3].process.kill('SIGCONT')
    },
    async 'killed threads'(round) {
      for (const worker of [1, 2]) await members.all[round % 3].call('killWorker', worker)
    },
    'killed broker': (round) => brokers.kill(round, () => load.progress()),
  },
  schedule: Number(rounds),
  async settle() {
    await members.shared()
    await load.progress()
    return `${load.orders.size} orders`
  },
})
await load.stop()

const evidence = await load.evidence()
const { deadLetters } = evidence.kind
report('there is no dead letter', deadLetters === 0 ? [] : [deadLetters])
const orders = [...load.orders.values()]
const count = (outcome) => `${orders.filter((it) => it.outcome === outcome).length} ${outcome}`
say(`${['acknowledged', 'refused', 'unknown'].map(count).join(', ')}, ${load.retries} retries`)

await reportJudged(judge(evidence), async () => {
  // What an engine that applies messages twice would do.
  for (const kind of ['transfer', 'transferLater']) {
    const order = orders.find(({ how, outcome }) => how === kind && outcome === 'acknowledged')
    await system.entity(account, order.from).ask.overdraw(order)
    await system.entity(account, order.to).ask.credit(order.amount)
  }
  return judge(await load.evidence())
})
process.exit()
