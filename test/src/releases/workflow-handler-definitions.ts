// Runs with handlers, draws, sends and children, for any release to leave in the middle and any other to finish.
import { eventually } from '@actorlog/assert/eventually'
import type { System, WorkflowDefinition, workflow } from 'actorlog/actors'

type Shop = WorkflowDefinition<string | undefined>

const IDS = ['asked', 'keyed', 'refused', 'signalled']

/** Edits of the workflow's code. */
interface Edits {
  readonly most?: number
  readonly weight?: number
  readonly target?: string
  /** It has the changelog's step for a `then` that must run after a lost race. */
  readonly isUpgraded?: boolean
}

export function shopOf(
  define: typeof workflow,
  { most = 10, weight = 1, target = 'audit', isUpgraded = true }: Edits,
): Shop {
  const shop: Shop = define('shop', {
    partitions: 1,
    keep: Number.POSITIVE_INFINITY,
    async run(part: string | undefined) {
      if (part !== undefined) return `${part} is done`
      const [id, share] = [this.uuid(), this.random()]
      let [total, isStopped] = [0, false]
      await this.workflow(shop, `${this.id}.${target}`).signal('note', id)
      const child = await this.child('pack', shop, 'packing')
      const used = await this.step('authorize', async ({ saveCheckpoint }) => {
        await saveCheckpoint(1)
        return [id, share]
      })
      const stop = this.receive('stop')
      const noted = stop.then(() => {
        isStopped = true
      })
      await Promise.race([isUpgraded ? stop : noted, this.step('prepare', () => {})])
      this.on('add', (count: number) => {
        if (count > most) throw new RangeError('too many')
        total += weight * count
        return total
      })
      await this.receive('end')
      return { total, child, isStopped, hasSameDraws: `${used}` === `${[id, share]}` }
    },
  })
  return shop
}

export async function beginShops(system: System, shop: Shop): Promise<void> {
  for (const id of IDS) {
    const run = system.workflow(shop, id)
    await run.start()
    for (const count of id === 'signalled' ? [2, 5] : [2, 50, 5]) {
      const ref = id === 'keyed' ? run.with({ idempotencyKey: `${count}` }) : run
      if (id === 'asked' || id === 'keyed') await ref.ask('add', count).catch(() => {})
      else await ref.signal('add', count)
    }
    const waits = async (): Promise<boolean> => {
      const { waitingFor, signals } = await run.status()
      return signals.length === 0 && waitingFor.some(({ name }) => name === 'end')
    }
    await eventually(waits, { what: `${id} waits` })
  }
}

export async function finishShops(system: System, shop: Shop): Promise<object> {
  const results: Record<string, unknown> = {}
  for (const id of IDS) {
    const run = system.workflow(shop, id).with({ timeout: '60s' })
    const answer = await run.ask('add', 1)
    for (const name of ['stop', 'end']) await run.signal(name)
    results[id] = [answer, await run.result()]
  }
  return results
}
