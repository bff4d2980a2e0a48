// The workflow of `races.tar.gz`: runs that are left after a race, in each way to write one.
import type { WorkflowContext, WorkflowDefinition, workflow } from 'actorlog/actors'

type Way = (run: WorkflowContext) => Promise<unknown>

/** A loop over a race of two signals, with a step for each item. */
function cart(race: (run: WorkflowContext) => Promise<unknown>): Way {
  return async (run) => {
    const items: unknown[] = []
    for (let item = await race(run); item !== 'done'; item = await race(run))
      items.push(await run.step('price', () => `${item}!`))
    return items
  }
}

const WAYS: Record<string, Way> = {
  bare: cart((run) => Promise.race([run.receive('add'), run.receive('end')])),
  any: cart((run) => Promise.any([run.receive('add'), run.receive('end')])),
  labelled: cart((run) =>
    Promise.race([run.receive('add').then(String), run.receive('end').then(() => 'done')]),
  ),
  wrapped: cart((run) => Promise.race(['add', 'end'].map(async (it) => await run.receive(it)))),
  listed: cart(async (run) => (await run.receive(['add', 'end'])).value),
  async awaitedAgain(run) {
    const end = run.receive('end')
    const first = await Promise.race([end, run.sleep('short', 1)])
    return [first, await run.receive('add'), await end]
  },
  async stored(run) {
    await Promise.race([run.receive('add'), run.sleep('short', 0), run.step('quick', () => 1)])
    return [await run.receive('end'), await run.receive('add')]
  },
  async branches(run) {
    const shared = run.step('shared', () => 'shared')
    const branch = async (name: string): Promise<string> => {
      const before = await shared
      return await run.step('same', () => `${name} ${before}`)
    }
    return [await Promise.all([branch('a'), branch('b')]), await run.receive('end')]
  },
}

export const RACES: readonly string[] = Object.keys(WAYS)

export function racesOf(define: typeof workflow): WorkflowDefinition<void> {
  return define('races', {
    partitions: 1,
    keep: Number.POSITIVE_INFINITY,
    run() {
      return WAYS[this.id]?.(this)
    },
  })
}
