// Metrics of the entities of `actorlog/actors`, from what their partitions have committed.

import type { EntityPartitionDescription } from '@actorlog/stateful-system'
import type { Reading } from './reading.ts'
import type { Samples } from './samples.ts'

export function addEntityMetrics(samples: Samples, { at, entityKinds }: Reading): void {
  for (const { name: kind, partitions } of entityKinds)
    for (const partition of partitions) addPartition(samples, kind, partition, at)
}

function addPartition(
  samples: Samples,
  kind: string,
  it: EntityPartitionDescription,
  at: number,
): void {
  const labels = { kind, partition: it.partition }
  const add = (name: string, help: string, value: number | boolean | null): void =>
    samples.add(`actorlog_entity_${name}`, help, labels, value)
  const overdue = it.nextTimerAt === null ? null : Math.max(0, at - (it.nextTimerAt ?? at)) / 1000
  add(
    'partition_owned',
    'Whether a process runs the partition.',
    it.owner === null ? null : it.owner !== undefined,
  )
  add('states', 'Entities with a stored state.', it.entities)
  add('backlog', 'Messages in the inbox that were not taken yet.', it.backlog)
  add('waiting', 'Messages that were taken, and wait for a handler or a retry.', it.waiting)
  add('timers', 'Timers that are set.', it.timers)
  add('timer_overdue_seconds', 'For how long the earliest timer has been due.', overdue)
  add('handled_total', 'Messages that were handled.', it.handled)
  add('failed_total', 'Handlers that threw.', it.failed)
  add('dead_letters_total', 'Messages that went to the dead-letter topic.', it.deadLetters)
}
