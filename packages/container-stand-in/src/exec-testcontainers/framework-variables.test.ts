// Which cluster Spring's variable leads to under `exec --testcontainers`, and what the last lines say of it.
import { once } from 'node:events'
import { connect } from 'node:net'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import t, { type Test } from 'tap'
import { Docker } from './fixtures/docker.ts'

const SPRING = 'SPRING_KAFKA_BOOTSTRAP_SERVERS'
const home = t.testdir()

async function exec(t: Test, ...words: string[]) {
  const docker = await Docker.start(home, '--fixture', ...words)
  t.teardown(() => docker.end())
  return {
    docker,
    async start(id: number) {
      const kafka = await docker.run({ Env: [`KAFKA_NODE_ID=${id}`] })
      await docker.awaitPort(kafka)
      return kafka
    },
    async brokerIds(variable = SPRING) {
      await using client = await Client.connect(docker.env[variable] ?? '')
      return (await client.admin.describeCluster()).brokers.map(({ id }) => id)
    },
  }
}

t.test('the only container wins, and a run that has used both is told the option', async (t) => {
  const { docker, start, brokerIds } = await exec(t)
  const first = await start(7)
  t.same([await brokerIds(), await brokerIds('KAFKA_BROKERS')], [[7], [1, 2, 3]])
  await start(8)
  t.same(await brokerIds(), [1, 2, 3])
  await docker.call(`POST ${first}/stop`)
  t.same(await brokerIds(), [8])
  t.match(await docker.end(), /^warning: some clients connected .*--no-cluster/m)
})

t.test("a suite that has begun on exec's cluster stays there", async (t) => {
  const { start, brokerIds } = await exec(t)
  t.same(await brokerIds(), [1, 2, 3])
  await start(7)
  t.same(await brokerIds(), [1, 2, 3])
})

t.test('a connection that says nothing has not chosen a cluster', async (t) => {
  const { docker, start, brokerIds } = await exec(t)
  const socket = connect(Number(docker.env[SPRING]?.split(/[:,]/)[1]), '127.0.0.1')
  t.teardown(() => socket.destroy())
  await once(socket, 'connect')
  // The history calls a connection silent after a second.
  const silentAt = Date.now() + 1_500
  await eventually(() => Date.now() > silentAt)
  await start(7)
  t.same(await brokerIds(), [7])
})

t.test('--env pins a variable, and tests that ran are not called skipped', async (t) => {
  const { docker, brokerIds } = await exec(t, '--env', SPRING)
  t.equal(docker.env[SPRING], docker.env['KAFKA_BROKERS'])
  t.same(await brokerIds(), [1, 2, 3])
  t.same(await docker.warnings(), [])
  t.match(await docker.stderr, /and no container; with --no-cluster/)
})

t.test('a cluster that was given topics keeps the variable', async (t) => {
  const { start, brokerIds } = await exec(t, '--topic', 'orders')
  await start(7)
  t.same(await brokerIds(), [1, 2, 3])
})

t.test('a configuration file that only sizes the cluster does not keep it', async (t) => {
  const folder = t.testdir({ 'shop.yaml': 'brokers: 1\n' })
  const { start, brokerIds } = await exec(t, '--config', `${folder}/shop.yaml`)
  await start(7)
  t.same(await brokerIds(), [7])
})
