// The loads of entities and workflows, which are called from the process that runs them.
import assert from 'node:assert/strict'
import type { System } from 'actorlog/actors'
import { type Load, pause, type Stage } from './load.ts'

const CALLERS = 200
const CALLS = 20
const NOTE = 'x'.repeat(200)
const RUNS = 200
const STEPS = 5
/** The first calls wait for the start, which the load `restore` measures. */
const ASK_TIMEOUT = '10m'

/** Runs `use` with a system on the application's thread. */
export async function withSystem(
  { product, client }: Stage,
  use: (system: System) => Promise<void>,
): Promise<void> {
  const system = await product.System.start({
    workers: 0,
    cluster: client,
    askTimeout: ASK_TIMEOUT,
  })
  await use(system)
  await system.close()
}

/** Each caller waits for one answer before it asks again. */
const entities: Load = {
  name: 'entities',
  // Ids spread evenly over the partitions of a kind.
  ignores: ['idlePartitions'],
  // A call goes to the inbox (½) and comes out of it (½), and its effect is appended to the changelog (1).
  needs: () => ({ roundTrips: 2 * CALLS, writes: 2 * CALLS, handlerCalls: CALLS }),
  run: (stage) =>
    withSystem(stage, async (system) => {
      const { handlerMs, hasOneKey } = stage.setting
      const counter = stage.product.entity('counter', {
        state: () => ({ count: 0, note: '' }),
        on: {
          add(state, note: string): number | Promise<number> {
            state.note = note
            const count = ++state.count
            return handlerMs === undefined ? count : pause(handlerMs).then(() => count)
          },
        },
      })
      await system.run(counter)
      const answers = new Map<string, Set<number>>()
      const call = async (caller: number): Promise<void> => {
        const id = `c-${hasOneKey === true ? 0 : caller}`
        const count = await system.entity(counter, id).ask.add(NOTE)
        answers.set(id, (answers.get(id) ?? new Set<number>()).add(count))
      }
      const callers = Array.from({ length: CALLERS }, (_, caller) => caller)
      await Promise.all(callers.map(call))
      for (let round = 0; round < stage.rounds; round++)
        await stage.measure((reached) => {
          let done = 0
          const repeat = async (caller: number): Promise<void> => {
            for (let at = 0; at < CALLS; at++, reached(++done / CALLS / CALLERS)) await call(caller)
          }
          return Promise.all(callers.map(repeat))
        })
      const each = ((1 + stage.rounds * CALLS) * CALLERS) / answers.size
      for (const counts of answers.values())
        assert.deepEqual([counts.size, Math.max(...counts)], [each, each])
    }),
}

/** All runs are started at once. */
const workflow: Load = {
  name: 'workflow',
  ignores: ['idlePartitions', 'hasOneKey'],
  // The start passes the inbox (1) and is appended (1), and so is each step's outcome (1). The question for the result
  // can be on its way meanwhile.
  needs: () => ({ roundTrips: 2 + STEPS, writes: 2 + STEPS, handlerCalls: STEPS }),
  run: (stage) =>
    withSystem(stage, async (system) => {
      const { handlerMs } = stage.setting
      const order = stage.product.workflow('order', {
        async run(first: number): Promise<number> {
          let sum = first
          for (let step = 0; step < STEPS; step++)
            sum += await this.step(`step-${step}`, async () => {
              if (handlerMs !== undefined) await pause(handlerMs)
              return 1
            })
          return sum
        },
      })
      await system.run(order)
      let started = 0
      const runAll = (reached: (share: number) => void): Promise<unknown> => {
        let done = 0
        const one = async (): Promise<void> => {
          const number = started++
          const run = system.workflow(order, `run-${number}`)
          await run.start(number)
          assert.equal(await run.result(), number + STEPS)
          reached(++done / RUNS)
        }
        return Promise.all(Array.from({ length: RUNS }, one))
      }
      await runAll(() => {})
      for (let round = 0; round < stage.rounds; round++) await stage.measure(runAll)
    }),
}

export const ENTITY_LOADS: readonly Load[] = [entities, workflow]
