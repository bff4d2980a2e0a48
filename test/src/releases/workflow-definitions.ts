// The workflow of `workflows.tar.gz`. Each id takes a way of its own.
import { setTimeout as sleep } from 'node:timers/promises'
import type {
  EntityDefinition,
  entity,
  WorkflowContext,
  WorkflowDefinition,
  workflow,
} from 'actorlog/actors'

interface Library {
  readonly entity: typeof entity
  readonly workflow: typeof workflow
}

export const VALUE: Map<string, Date> = new Map([['at', new Date(1)]])
/** These timers are not due while the file is written, and overdue whenever the test runs. */
const SOON = '2m'

/** `calls` gets the steps that run. While `isWriting`, some of them fail or hang. */
export function definitionsOf(
  { entity, workflow }: Library,
  isWriting: boolean,
  calls: string[],
): { counter: EntityDefinition; flow: WorkflowDefinition<string> } {
  const counter = entity('counter', {
    partitions: 1,
    state: () => ({ count: 0 }),
    on: { add: (state) => ++state.count },
  })
  const ways: Record<string, (run: WorkflowContext) => Promise<unknown>> = {
    completed: async () => VALUE,
    unread: async () => VALUE,
    failed: () => Promise.reject(Object.assign(new RangeError('refused'), { status: 402 })),
    sleeping: (run) => run.sleep('soon', SOON),
    early: (run) => run.receive('go'),
    child: (run) => run.receive('go'),
    parent: (run) => run.child('child', flow, 'input', { id: 'child' }),
    async raced(run) {
      const winner = await Promise.race([
        run.step('slow', () => sleep(300, 'slow')),
        run.step('quick', () => 'quick'),
      ])
      return [winner, await run.receive('go')]
    },
    async drawing(run) {
      const drawn = `${Date.now()} ${Math.random()} ${crypto.randomUUID()}`
      const stored = await run.step('drawn', () => drawn)
      await run.receive('go')
      return stored === drawn
    },
    givenUp: (run) =>
      run.step('down', () => (isWriting ? Promise.reject(new Error('down')) : 'up'), {
        retry: { attempts: 1 },
      }),
    retrying: (run) =>
      run.step('flaky', ({ attempt }) => (isWriting ? Promise.reject(new Error('down')) : attempt)),
    asking: (run) =>
      run.step('ask', async ({ entity, key }) => {
        const count = await entity(counter, 'c').ask.add()
        calls.push(key)
        return isWriting ? new Promise(() => {}) : count
      }),
  }
  const flow: WorkflowDefinition<string> = workflow('flow', {
    partitions: 1,
    keep: Number.POSITIVE_INFINITY,
    retry: { backoff: SOON },
    stopTimeout: '100ms',
    async run(input: string) {
      await this.step('first', () => calls.push(`${this.id} ${input}`))
      return await ways[this.id]?.(this)
    },
  })
  return { counter, flow }
}
