// Has this checkout write the topics that `values.test.ts` opens:
// `node test/src/releases/write-values-main.ts test/releases/VERSION`.
import { eventually } from '@actorlog/assert/eventually'
import { System } from 'actorlog/actors'
import { writeCluster } from './stored-cluster.ts'
import { basket, definitionsOf, keyedLedger, ledger, parent } from './value-definitions.ts'
import { samplesOf, sendSampleRecord } from './value-samples.ts'

const WAIT_MS = 60_000

await writeCluster('values.tar.gz', async (cluster) => {
  await sendSampleRecord(cluster)
  const samples = await samplesOf(cluster)
  const { shelf, collector, errand } = definitionsOf(samples)
  {
    await using system = await System.start({ workers: 1, cluster })
    const spawned = await system.spawn(ledger, 'spawned')
    const withChild = await system.spawn(parent, 'parent', { worker: 0 })
    const byKey = [system.actor(keyedLedger, 'by-key'), system.actor(basket, 'by-key')]
    // Two of a ledger's three events are in its snapshot.
    for (const ref of [spawned, withChild, ...byKey])
      for (const value of [samples, 'plain', samples]) await ref.ask.add(value)
  }
  {
    await using system = await System.start({ workers: 0, cluster })
    // A run refuses on purpose.
    system.watch(() => {})
    await Promise.all([shelf, collector, errand].map((definition) => system.run(definition)))
    await cluster.until.lag(collector.name, 0)

    const runOf = (id: string) => system.workflow(errand, id)
    for (const id of ['completed', 'refused', 'open']) await runOf(id).start(samples)
    for (const name of ['first', 'second']) await runOf('open').signal(name, samples)
    await Promise.allSettled([runOf('completed').result(), runOf('refused').result()])
    const waits = async () => (await runOf('open').status()).waitingFor[0]?.name === 'go'
    await eventually(waits, { what: 'the open run waits', timeoutMs: WAIT_MS })

    const of = (id: string) => system.entity(shelf, id)
    await of('state').ask.add(samples)
    await of('timer').ask.addLater(samples)
    await of('keyed').with({ idempotencyKey: 'echo' }).ask.echo(samples)
    await Promise.allSettled([of('keyed').with({ idempotencyKey: 'refuse' }).ask.refuse()])
    await of('parked').tell.hang(samples)
    await of('parked').tell.add(samples)
    // `until.lag` would also wait for the handler that hangs.
    const isRead = async (): Promise<boolean> => {
      const [group] = await cluster.admin.describeGroups(['entity.shelf'])
      return group?.offsets[0]?.lag === 0n
    }
    await eventually(isRead, { what: 'the inbox is read', timeoutMs: WAIT_MS })
  }
  await using caller = await System.start({ workers: 0, cluster })
  await caller.entity(shelf, 'unread').tell.add(samples)
})
