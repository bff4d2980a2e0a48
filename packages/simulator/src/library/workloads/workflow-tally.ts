// A run without an end that keeps each value it gets: by a race of receives, by a handler, and from its schedule.
import { type WorkflowDefinition, type WorkflowOptions, workflow } from '@actorlog/stateful-system'

export const TALLY_ID = 'all'
/** A race of receives takes the first two, and a handler the third. */
export const TALLY_SIGNALS = ['left', 'right', 'add'] as const
const ROUNDS = 4
const STEP_MS = 50

/** The values of the schedule begin with a year, and never stop coming. */
export function isOfSchedule(value: string): boolean {
  return /^\d/.test(value)
}

/** The runs of the schedule have no input. Each sends its id to the tally. */
export function tallyOf(
  name: string,
  options: Pick<WorkflowOptions<never, never>, 'sessionTimeout' | 'keep'>,
): WorkflowDefinition<string[] | undefined> {
  const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, STEP_MS))
  const tally: WorkflowDefinition<string[] | undefined> = workflow(name, {
    ...options,
    partitions: 1,
    retry: { attempts: Number.POSITIVE_INFINITY },
    schedule: { interval: '7s', skipMissed: true },
    async run(values: string[] | undefined) {
      if (values === undefined) return await this.workflow(tally, TALLY_ID).signal('add', this.id)
      const add = (value: string): number => {
        values.push(value)
        this.setProgress(values)
        return values.length
      }
      this.on('add', async (value: string) => {
        // On a slow cluster, a step for each value of the schedule would keep the run from ever being idle.
        if (isOfSchedule(value)) return add(value)
        // Only the first moments of a step can be blamed for a crash, and the value must not depend on that.
        await this.step('check', pause).catch(() => {})
        return add(value)
      })
      for (let round = 0; round < ROUNDS;) {
        const since = this.now
        const [left, right] = [this.receive<string>('left'), this.receive<string>('right')]
        add(await Promise.race([left, right.then(String)]))
        // A step takes seconds on a slow cluster. One after each stored signal would add minutes to the simulation.
        if (this.now === since) continue
        await this.step('rest', pause).catch(() => {})
        round++
      }
      await this.condition('idle', () => this.runningHandlers === 0)
      return this.continueAsNew(values)
    },
  })
  return tally
}
