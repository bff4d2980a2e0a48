// Metadata names a dead broker as a leader and as in sync until a controller fences it, and without a controller it
// stays so. Commands that show or judge leaders therefore ask the brokers too.

import type { Admin, TopicDescription } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'

const BROKER_MS = 5_000

type Placement = Pick<TopicDescription['partitions'][number], 'leader' | 'isr'>

/** What the metadata does not tell. */
export interface Liveness {
  readonly hasController: boolean
  /** The brokers that it lists and that do not respond. */
  readonly silent: readonly number[]
}

/** Takes at most half of `remainingMs`, and that only if a broker neither responds nor refuses. */
export async function livenessOf(admin: Admin, remainingMs: number): Promise<Liveness> {
  const timeout = Math.max(1, Math.min(BROKER_MS, Math.floor(remainingMs / 2)))
  const outages = await admin.findOutages({ timeout })
  return {
    hasController: !outages.some(({ code }) => code === 'NOT_CONTROLLER'),
    silent: outages.flatMap(({ broker }) => broker ?? []),
  }
}

/** The partition without the silent brokers that no controller can fence, as `status` counts it. */
export function withoutUnfenced<P extends Placement>(partition: P, liveness: Liveness): P {
  const { hasController, silent } = liveness
  if (hasController) return partition
  const leader = silent.includes(partition.leader) ? -1 : partition.leader
  return { ...partition, leader, isr: partition.isr.filter((id) => !silent.includes(id)) }
}

export function warnIfStale(warn: Warn, { hasController, silent }: Liveness): void {
  const causes = silent.map((id) => `broker ${id} does not respond`)
  if (!hasController) causes.push('no controller responds')
  if (causes.length > 0) warn(`leaders and replicas may be out of date: ${causes.join('; ')}`)
}
