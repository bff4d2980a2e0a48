// Has this checkout write the topics that `strict-runs.test.ts` opens:
// `node test/src/releases/write-strict-runs-main.ts test/releases/VERSION`.
import { Client } from '@actorlog/client'
import { retryWorkflowRun } from '@actorlog/stateful-system'
import { System } from 'actorlog/actors'
import { writeCluster } from './stored-cluster.ts'
import { INPUT, jobOf, untilWaitsFor } from './strict-run-definitions.ts'

await writeCluster('strict-runs.tar.gz', async (cluster) => {
  const buggy = new Set(['bug', 'handler', 'retriedHandler', 'failedChild', 'retriedChild'])
  const job = jobOf(buggy, [])
  await using client = await Client.connect(cluster.bootstrapServers)
  await using system = await System.start({ workers: 0, cluster })
  // The failures are on purpose.
  system.watch(() => {})
  await system.run(job)
  const of = (id: string) => system.workflow(job, id)
  const ended = (...ids: string[]) => Promise.allSettled(ids.map((id) => of(id).result()))

  const failing = ['bug', 'refused', 'handler', 'retriedHandler', 'parent', 'retriedParent']
  for (const id of [...failing, 'clocks', 'deeplyRefused', 'finishing']) await of(id).start(INPUT)
  for (const id of ['clocks', 'deeplyRefused', 'unawaited', 'cancelledChild'])
    await untilWaitsFor(of(id), 'go')
  for (const id of ['handler', 'retriedHandler', 'retriedChild']) await untilWaitsFor(of(id), 'go')
  for (const id of ['handler', 'retriedHandler']) await of(id).signal('add', 5)
  for (const id of ['handler', 'retriedHandler', 'retriedChild']) await of(id).signal('go')
  await ended(...failing, 'cancelledChild')

  // A retry leaves its own marks in a journal.
  buggy.delete('retriedHandler')
  buggy.delete('retriedChild')
  for (const id of ['retriedHandler', 'retriedParent']) await retryWorkflowRun(client, 'job', id)
  for (const id of ['retriedHandler', 'retriedChild']) await untilWaitsFor(of(id), 'end')
  await ended('retriedParent')
})
