// The workflow of `strict-runs.tar.gz`, whose runs have the rules that came after 0.10.0. Each id takes its own way.
import { randomUUIDv7 } from 'node:crypto'
import { eventually } from '@actorlog/assert/eventually'
import {
  RefusalError,
  type WorkflowContext,
  type WorkflowDefinition,
  type WorkflowRef,
  workflow,
} from 'actorlog/actors'

/** The input of a run that was started by its id, and not by the signal `again`. */
export const INPUT = 'input'

/** A stored error has only the first few of so many causes. */
const CAUSE_COUNT = 20
const WAIT_MS = 60_000

function deeplyRefused(): Error {
  let error: Error = new RefusalError('not approved')
  for (let count = 0; count < CAUSE_COUNT; count++) error = new Error('wrapped', { cause: error })
  return error
}

/** Waits until the run waits for the signal or the child with this name. */
export async function untilWaitsFor(run: Pick<WorkflowRef, 'status'>, name: string): Promise<void> {
  const waits = async () => (await run.status()).waitingFor.some((it) => it.name === name)
  await eventually(waits, { what: `the run waits for '${name}'`, timeoutMs: WAIT_MS })
}

/** The runs whose ids are in `buggy` throw. `started` gets the id of each run whose first step runs. */
export function jobOf(
  buggy: ReadonlySet<string>,
  started: string[],
): WorkflowDefinition<string | undefined> {
  const check = ({ id }: WorkflowContext): void => {
    if (buggy.has(id)) throw new TypeError('a bug')
  }
  const child = (run: WorkflowContext, id: string) => run.child(id, job, INPUT, { id })
  const totalAfterGo = async (run: WorkflowContext): Promise<number> => {
    let total = 0
    run.on('add', (count: number) => {
      check(run)
      total += count
    })
    await run.receive('go')
    return total
  }
  const ways: Record<string, (run: WorkflowContext) => Promise<unknown>> = {
    async clocks(run) {
      const clocks = [Temporal.Now.instant(), performance.now(), process.hrtime.bigint()]
      const read = [...clocks, process.uptime(), randomUUIDv7()].join(' ')
      const stored = await run.step('read', () => read)
      await run.receive('go')
      return { read, stored }
    },
    async bug(run) {
      check(run)
      return await run.receive('again')
    },
    refused: () => Promise.reject(new RefusalError('not approved')),
    async deeplyRefused(run) {
      const error = await run
        .step('approve', () => Promise.reject(deeplyRefused()), { retry: { attempts: 1 } })
        .catch((thrown: unknown) => thrown)
      await run.receive('go')
      throw error
    },
    handler: totalAfterGo,
    async retriedHandler(run) {
      const total = await totalAfterGo(run)
      if (total === 0) throw new Error('nothing was added')
      await run.receive('end')
      return total
    },
    async finishing(run) {
      void child(run, 'unawaited')
      return 'finished'
    },
    unawaited: (run) => run.receive('go'),
    parent: (run) => child(run, 'failedChild'),
    async failedChild(run) {
      check(run)
      return 'mended'
    },
    retriedParent: (run) => Promise.all([child(run, 'retriedChild'), child(run, 'cancelledChild')]),
    async retriedChild(run) {
      await run.receive('go')
      check(run)
      return await run.receive('end')
    },
    cancelledChild: (run) => run.receive('go'),
  }
  const job: WorkflowDefinition<string | undefined> = workflow('job', {
    partitions: 1,
    keep: Number.POSITIVE_INFINITY,
    startOn: ['again'],
    async run(input: string | undefined) {
      if (input !== INPUT) return await this.receive('again')
      await this.step('first', () => void started.push(this.id))
      return await ways[this.id]?.(this)
    },
  })
  return job
}
