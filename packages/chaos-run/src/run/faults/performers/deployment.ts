// The fault `deployment`: each instance gets SIGTERM, and is replaced.
import type { ApplicationRunner } from '../../runner/runner.ts'
import type { Fired, Performer } from './performer.ts'

/** The default of Kubernetes. */
export const GRACE_MS = 30_000

export const deployment: Performer = {
  endsWork: true,
  signal: () => 'SIGTERM',
  async perform(runner, { params }, fired) {
    await runner.faults.inTurn(() =>
      deploy(runner, 'for a deployment', Number(params['graceMs']), fired),
    )
    return true
  },
}

/** Replaces one instance after another, amid its work. */
export async function deploy(
  runner: ApplicationRunner,
  reason: string,
  graceMs: number,
  fired: Fired,
): Promise<void> {
  const { instances, windows } = runner
  for (let slot = 0; slot < instances.slots && (await runner.faults.awaitWork()); slot++) {
    const instance = instances.running.find((each) => each.slot === slot)
    if (instance === undefined) continue
    const stop = async (heldSinceMs?: number): Promise<void> => {
      if (!instances.running.includes(instance)) return
      fired(`instance ${instance.slot + 1}`)
      await instances.replace(instance, reason, graceMs, heldSinceMs)
    }
    if (runner.policy.hasTrials) await windows.stopAmidBatch(instance.number, stop)
    else await windows.stopAmidSends(instance.number, () => stop())
    await instances.restarted()
  }
}
