// One `chaos run` from end to end, whose verdict does not depend on how fast the machine is.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(600_000)

t.test('a relay that is killed and started again passes', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const [relay, scenario] = [join(home.folder, 'relay.mjs'), join(home.folder, 'relay.yaml')]
  writeFileSync(
    relay,
    `import { Cluster } from ${JSON.stringify(new URL('../../actorlog/src/index.ts', import.meta.url).href)}
    const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
    const producer = cluster.producer()
    const consumer = cluster.consumer({ topics: 'orders', group: 'relay', from: 'earliest', commit: 'manual' })
    for await (const { key, value } of consumer) {
      await producer.send('invoices', { key, value })
      await consumer.commit()
    }`,
  )
  writeFileSync(
    scenario,
    `time: 2s
workloads: [{ kind: feed, params: { topic: orders } }]
faults: [{ at: 1s, kind: crash-client }]
heal: { within: 5m }
expect: [{ from: orders, to: invoices, within: 5m }]`,
  )
  const flags = ['--json', '--start-timeout', '5m']
  const done = await home.run('chaos', 'run', scenario, ...flags, '--', process.execPath, relay)
  t.equal(done.code, 0, done.stdout + done.stderr)
  t.match(JSON.parse(done.stdout), {
    verdict: 'passed',
    faults: [{ name: 'crash-client', fired: /^[1-9]/ }],
    findings: [],
  })
})
