// The Temporal values, errors, consumed records and refusals that a release has stored come back whole from each place,
// and the work that holds them is continued.

import { Client } from '@actorlog/client'
import { isAboutSpeed } from '@actorlog/runtime/actors'
import { readEntity } from '@actorlog/stateful-system'
import { System } from 'actorlog/actors'
import t, { type Test } from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { releasesWith } from './release-files.ts'
import { openCluster } from './stored-cluster.ts'
import { basket, definitionsOf, keyedLedger, ledger, parent } from './value-definitions.ts'
import { contentsOf, declined, readBack, refusal, samplesOf } from './value-samples.ts'

t.setTimeout(300_000)

const ARCHIVE = 'values.tar.gz'
const { shelf, collector, errand } = definitionsOf(undefined)

function sameContents(t: Test, found: unknown, wanted: unknown, message: string): void {
  t.strictSame(contentsOf(found), contentsOf(wanted), message)
}

function rejectionOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.then(
    () => 'no error',
    (error: unknown) => error,
  )
}

for (const release of releasesWith(ARCHIVE))
  t.test(`the values of ${release}`, async (t) => {
    await using cluster = await openCluster(release, ARCHIVE, temporaryFolder(t))
    const samples = await samplesOf(cluster)
    const stored = readBack(samples)
    const reported: unknown[] = []
    const start = async (workers: number): Promise<System> => {
      const system = await System.start({ workers, cluster })
      system.watch((event) => isAboutSpeed(event) || reported.push(event))
      return system
    }

    await t.test('in durable actors, also by key and as a child on another thread', async (t) => {
      for (const added of [[], ['next']]) {
        await using system = await start(1)
        const refs = {
          spawned: await system.spawn(ledger, 'spawned'),
          'events by key': system.actor(keyedLedger, 'by-key'),
          'a state by key': system.actor(basket, 'by-key'),
          child: await system.spawn(parent, 'parent', { worker: 0 }),
        }
        for (const [name, ref] of Object.entries(refs)) {
          sameContents(t, await ref.ask.get(), [stored, 'plain', stored, ...added], name)
          await ref.ask.add('next')
        }
        t.ok(await refs.child.ask.isChildElsewhere())
      }
    })

    await t.test('in the states, messages, timers and replies of entities', async (t) => {
      await using system = await start(0)
      await system.run(shelf)
      const of = (id: string) => system.entity(shelf, id)
      const lists = { state: [stored], parked: [stored, stored], unread: [stored] }
      for (const [id, values] of Object.entries(lists)) {
        await of(id).ask.add('next')
        sameContents(t, await of(id).ask.get(), [...values, 'next'], id)
      }
      await using client = await Client.connect(cluster.bootstrapServers)
      const [timer] = (await readEntity(client, 'shelf', 'timer')).timers
      sameContents(t, timer?.args, [stored], 'a timer')

      const { ask } = of('keyed').with({ idempotencyKey: 'echo' })
      sameContents(t, await ask.echo(samples), stored, 'equal arguments get the stored reply')
      const changes = [
        { instant: new Temporal.Instant(0n) },
        { declined: Object.assign(declined(), { status: 500 }) },
      ]
      for (const change of changes)
        await t.rejects(ask.echo({ ...samples, ...change }), { code: 'ACTOR_INVALID_ARGUMENT' })
      const refused = of('keyed').with({ idempotencyKey: 'refuse' }).ask.refuse()
      sameContents(t, await rejectionOf(refused), refusal(), 'a refusal has its text')
    })

    await t.test('in the state of a processor', async (t) => {
      await using system = await start(0)
      await cluster.producer().send('source', { key: 'key', value: Buffer.from('next') })
      await system.run(collector)
      await cluster.until.lag(collector.name, 0)
      const state = await system.processor(collector).get('key')
      sameContents(t, state, { values: [stored, 'next'] }, 'the state is continued')
    })

    await t.test('in the runs of a workflow', async (t) => {
      await using system = await start(0)
      t.match(await system.checkWorkflow(errand), { checked: 1, held: 0, partlyChecked: 0 })
      await system.run(errand)
      const of = (id: string) => system.workflow(errand, id).with({ timeout: '60s' })
      sameContents(t, await of('completed').result(), stored, 'a result')
      const { cause } = Object(await rejectionOf(of('refused').result()))
      sameContents(t, cause, refusal(), 'a refusal has its text')
      sameContents(t, (await of('open').status()).progress, stored, 'the progress')
      await of('open').signal('go')
      const values = { input: stored, step: stored, child: stored, received: stored, kept: stored }
      const errors = { thrown: declined(), refused: contentsOf(refusal()) }
      sameContents(t, await of('open').result(), { ...values, ...errors }, 'an open run')
    })

    t.same(reported, [], 'nothing has failed')
  })
