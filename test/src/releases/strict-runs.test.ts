// The runs that a release after 0.10.0 has stored keep their rules: their clocks, which of their failures are final,
// and their wait for children.

import { Client } from '@actorlog/client'
import { retryWorkflowRun } from '@actorlog/stateful-system'
import { System } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { releasesWith } from './release-files.ts'
import { openCluster } from './stored-cluster.ts'
import { jobOf } from './strict-run-definitions.ts'

t.setTimeout(300_000)

const ARCHIVE = 'strict-runs.tar.gz'

for (const release of releasesWith(ARCHIVE))
  t.test(`the runs of ${release}`, async (t) => {
    await using cluster = await openCluster(release, ARCHIVE, temporaryFolder(t))
    await using client = await Client.connect(cluster.bootstrapServers)
    await using system = await System.start({ workers: 0, cluster })
    // Some runs fail on purpose.
    system.watch(() => {})
    const started: string[] = []
    const job = jobOf(new Set(), started)
    t.match(await system.checkWorkflow(job), { held: 0, partlyChecked: 0 })
    await system.run(job)
    const of = (id: string) => system.workflow(job, id).with({ timeout: '60s' })
    const retry = (id: string) => retryWorkflowRun(client, 'job', id)

    await t.test('a replay reads the same clocks and the same UUID', async (t) => {
      await of('clocks').signal('go')
      const { read, stored } = Object(await of('clocks').result())
      t.match(stored, /^\S+Z( [\d.]+){3} [\da-f-]{36}$/)
      t.equal(read, stored)
    })

    await t.test('after a final answer, a signal starts the next run', async (t) => {
      await of('deeplyRefused').signal('go')
      for (const id of ['refused', 'deeplyRefused']) {
        await t.rejects(of(id).result(), { code: 'ACTOR_FAILED' }, id)
        await of(id).signal('again', 'the next run')
        t.equal(await of(id).result(), 'the next run', id)
      }
    })

    await t.test('any other failed run stays, and a retry completes it', async (t) => {
      await of('bug').signal('again', 'the signal has waited')
      const results = { bug: 'the signal has waited', handler: 5, parent: 'mended' }
      for (const [id, result] of Object.entries(results)) {
        t.match(await of(id).status(), { status: 'failed', error: /a bug/ }, id)
        await retry(id)
        t.equal(await of(id).result(), result, id)
      }
    })

    await t.test('a run goes on after the retry of its handler', async (t) => {
      await of('retriedHandler').signal('end')
      t.equal(await of('retriedHandler').result(), 5)
    })

    await t.test('a run ends only after the child that it has not awaited', async (t) => {
      t.match(await of('finishing').status(), { waitingFor: [{ type: 'child' }] })
      await of('unawaited').signal('go', 'shipped')
      t.equal(await of('unawaited').result(), 'shipped')
      t.equal(await of('finishing').result(), 'finished')
    })

    await t.test(
      'a retried child goes on, and a cancelled one fails its parent again',
      async (t) => {
        await of('retriedChild').signal('end', 'shipped')
        t.equal(await of('retriedChild').result(), 'shipped')
        await retry('retriedParent')
        await t.rejects(of('retriedParent').result(), {
          message: /gave up the child 'cancelledChild'/,
        })
      },
    )

    t.same(started, [], 'no finished step has run again')
  })
