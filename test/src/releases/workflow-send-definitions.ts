// Runs whose handlers send, for any release to leave in the middle and any other to finish.
import { eventually } from '@actorlog/assert/eventually'
import type { System, WorkflowDefinition, workflow } from 'actorlog/actors'

type Club = WorkflowDefinition<string | undefined>

const IDS = ['awaited', 'unawaited', 'continued', 'failed']

/** The options are edits of its code. A run whose id ends with `.log` collects the notes of another. */
export function clubOf(
  define: typeof workflow,
  {
    isMended = false,
    place = 'depot',
    hasBonus = false,
  }: { isMended?: boolean; place?: string; hasBonus?: boolean },
): Club {
  const club: Club = define('club', {
    partitions: 1,
    keep: Number.POSITIVE_INFINITY,
    async run(part: string | undefined) {
      if (this.id.endsWith('.log')) {
        const notes: unknown[] = []
        while (notes.at(-1) !== 'bye') notes.push(await this.receive('note'))
        return notes
      }
      const log = this.workflow(club, `${this.id}.log`)
      void log.start(undefined)
      if (this.id === 'continued' && part === undefined) return await this.continueAsNew('again')
      const steps: Promise<unknown>[] = []
      this.on('where', () => ({ place }))
      this.on('renew', async (month: number) => {
        if (hasBonus) void log.signal('bonus', month)
        const sent = log.signal('note', month)
        if (this.id === 'awaited') await sent
        steps.push(this.step('bill', () => month))
      })
      await Promise.race([this.receive('never'), this.step('prepare', () => {})])
      await this.receive('go')
      if (this.id === 'failed' && !isMended) throw new Error('broken')
      void log.signal('note', 'going')
      await this.receive('end')
      await log.signal('note', 'bye')
      return await Promise.all(steps)
    },
  })
  return club
}

export async function beginClubs(system: System, club: Club): Promise<void> {
  for (const id of IDS) {
    const run = system.workflow(club, id)
    const waits = async (): Promise<boolean> => (await run.status()).status === 'waiting'
    await run.start(undefined)
    for (const month of [1, 2]) await run.ask('renew', month)
    await run.ask('where')
    await eventually(waits, { what: `${id} waits` })
    await run.signal('go')
    // That run is meant to fail, and its result only tells when it has.
    await (id === 'failed' ? run.result().catch(() => {}) : run.ask('where'))
  }
}

/** `club` must be mended. `retry` is `workflow retry`. */
export async function finishClubs(
  system: System,
  club: Club,
  retry: (id: string) => Promise<unknown>,
): Promise<object> {
  const results: Record<string, unknown> = {}
  await retry('failed')
  for (const id of IDS) {
    const run = system.workflow(club, id).with({ timeout: '60s' })
    await run.ask('renew', 3)
    await run.signal('end')
    results[id] = [await run.result(), await system.workflow(club, `${id}.log`).result()]
  }
  return results
}
