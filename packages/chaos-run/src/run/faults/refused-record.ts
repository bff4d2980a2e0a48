// Keeps one record from its topic while later sends pass, and then crashes the application. Workers that run side by
// side often commit past such a record. Responses keep their order on a connection, so the record is refused, not held.

import type { RequestFields } from '@actorlog/chaos/faults/application'
import type { Removal } from '@actorlog/chaos/world'
import { forEachBatch, readRecords } from '@actorlog/records'
import type { Origin } from '../../tap/events.ts'
import { digestOf } from '../../tap/record-summary.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Attempt } from './windows.ts'

/** The time that later records get to finish, and for a commit to follow them; less than a client's usual retries. */
const OVERTAKING_MS = 1_500
/** The longest pause between two usual retries. */
const RETRY_MS = 5_000

/** `commitMs` is how long the next commit may take to come. Resolves to whether the crash has come. */
export async function crashAtRefusedRecord(
  runner: ApplicationRunner,
  { aim, act, waitMs, signal }: Attempt,
  commitMs: number,
): Promise<boolean> {
  const { context, faults, windows, instances, applications } = runner
  const { waits, world, history } = context
  let refused: (Origin & { readonly record: string }) | undefined
  let refusals = 0
  const endRefusal = faults.errors.refuseSends((request, instance) => {
    const records = recordsOf(request)
    if (refused === undefined && records[0] !== undefined) {
      refused = { instance, record: records[0] }
      windows.heldSinceMs = world.nowMs
      const text = 'request-errors: the sends of one record got NOT_ENOUGH_REPLICAS'
      context.note({ type: 'fault', kind: 'request-errors', api: 'Produce', forMs: 0, text })
    }
    const isRefused = refused !== undefined && records.includes(refused.record)
    if (isRefused) refusals += 1
    return isRefused
  })
  const exited = new AbortController()
  const over = AbortSignal.any([signal, exited.signal])
  const isOwn = (instance?: number): boolean => (refused?.instance ?? instance) === instance
  // An application may exit at the error, and that is then the crash.
  const unlisten = instances.onExit((instance) => {
    if (refused && isOwn(instance) && act(aim, { instance })) exited.abort()
  })
  try {
    if (!(await waits.until(() => refused !== undefined, waitMs, over))) return false
    await waits.sleep(applications.times.workMs(OVERTAKING_MS), over)
    const commit = (done: (origin: Origin) => void): Removal =>
      history.onCommitted((origin) => isOwn(origin.instance) && done(origin))
    if (commitMs > 0 && (await waits.event(commit, commitMs, over))) {
      // Only a retry after that commit shows that the record was still open, and not given up.
      const before = refusals
      await waits.until(() => refusals > before, RETRY_MS, over)
    }
    return exited.signal.aborted || (!signal.aborted && !waits.isOver && act(aim, refused))
  } finally {
    unlisten()
    endRefusal()
    windows.heldSinceMs = undefined
  }
}

/** A text for each record that stays the same in a retry, whatever batch it then is in. */
function recordsOf({ topicData = [] }: RequestFields): string[] {
  const texts: string[] = []
  for (const { name, topicId, partitionData } of topicData)
    for (const { records: bytes } of partitionData)
      if (bytes)
        forEachBatch(bytes, 0, bytes.length, (at) => {
          for (const { key, value } of readRecords(bytes, at).records)
            texts.push(JSON.stringify([name, `${topicId}`, digestOf(key), digestOf(value)]))
        })
  return texts
}
