// Aims the fault `skipped-markers` at the transactions of entities, processors, workflows and durable actors.
import type { Plan, PlannedFault } from '@actorlog/chaos/plan'
import { drawParams } from '@actorlog/chaos/scenario'
import type { RandomKey } from '@actorlog/runtime'
import { SKIPPED_MARKERS } from '../swarm/draw-faults.ts'
import { wholeCatalogue } from '../swarm/index.ts'

/** The workloads whose producers repair their markers. */
const WORKLOADS = ['entities', 'processor', 'workflows', 'workflow-releases', 'durable-actors']
const RATE = 0.6
const GAP_MS = 15_000

/** None with the protocol of Kafka 3, in which a producer cannot tell one of its transactions from the next. */
export function drawSkippedMarkers(
  key: RandomKey,
  { cluster, workloads, troubleMs }: Plan,
  fromMs: number,
): Omit<PlannedFault, 'id'>[] {
  if (cluster.kafkaVersion === '3.9' || (cluster.features?.['transaction.version'] ?? 2) < 2)
    return []
  const ranges = wholeCatalogue.faults.find(({ id }) => id === SKIPPED_MARKERS)?.params ?? {}
  return workloads.flatMap(({ id, kind }) => {
    const random = key.child(id).stream()
    if (!WORKLOADS.includes(kind) || random.next() >= RATE) return []
    return Array.from({ length: Math.ceil(troubleMs / GAP_MS) }, () => ({
      kind: SKIPPED_MARKERS,
      target: { all: 'brokers' as const },
      params: { ...drawParams(ranges, random), transactionalIds: id },
      when: { atMs: Math.floor(fromMs + (troubleMs - fromMs) * random.next()) },
      forMs: GAP_MS,
    }))
  })
}
