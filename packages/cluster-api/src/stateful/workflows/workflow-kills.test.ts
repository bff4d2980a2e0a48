// Only a step or a function that ends its process or thread fails for that. With real processes and threads.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { LONG } from '@actorlog/assert/long-tests'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { hidden, job, spin } from '../fixtures/fatal-workflows.ts'
import { failureOf } from '../fixtures/workflows.ts'

t.setTimeout(900_000)

const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
const system = await System.start({ workers: 1, cluster })
system.watch(() => {})
t.teardown(async () => {
  await system.close()
  await cluster.close()
})
const file = fileURLToPath(new URL('../fixtures/fatal-workflows.ts', import.meta.url))
const startProcess = () => fork(file, ['--run-job', cluster.bootstrapServers], { execArgv: [] })

/** Resolves when it is committed that the run's step has become a long one for the `count`th time. */
async function untilLong(id: string, count: number): Promise<void> {
  const topics = 'entity.workflow.job.changelog'
  const committed = cluster.consumer({ topics, from: 'earliest', isolation: 'read_committed' })
  for await (const { key, value } of committed)
    if (`${key}`.startsWith(`j:${id}\0k`) && `${value}` === `${count}`) return
}

t.test('a function that ends its thread fails alone', async (t) => {
  await t.rejects(system.run(hidden()), /does not export the workflow 'hidden'/)
  await system.run(spin)
  const [bad, good] = [system.workflow(spin, 'bad'), system.workflow(spin, 'good')]
  await Promise.all([bad.start(true), good.start(false)])
  t.match(await failureOf(bad), { message: /^spin\/bad has failed: .* ended its thread/ })
  t.equal(await good.result(), 'done')
})

t.test('kills from outside cost a long step nothing', LONG, async (t) => {
  const run = system.workflow(job, 'healthy')
  await run.start('healthy')
  const ended = failureOf(run)
  for (let kills = 0; kills <= 6; kills++) {
    const child = startProcess()
    await Promise.race([untilLong('healthy', kills + 1), ended])
    if (kills === 6) await Promise.all([child.send('finish'), ended])
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
  t.same(await ended, { result: undefined })
})

t.test('a long step that ends its process fails', LONG, async (t) => {
  const run = system.workflow(job, 'exits')
  await run.start('exits')
  const ended = failureOf(run)
  for (let attempt = 1; attempt <= 4; attempt++) {
    const child = startProcess()
    await Promise.race([untilLong('exits', attempt), ended])
    child.send('exit')
    const first = await Promise.race([once(child, 'exit'), ended])
    child.kill('SIGKILL')
    t.match(first, attempt < 4 ? [1, null] : { message: /The step has called process\.exit\(\)/ })
  }
})
