// Finds entities that wait for each other's answers though no single chain of asks leads in a circle, as when two ask
// each other at once. An ask that has to wait sends a probe along the open asks of the entity that it waits for. If
// the probe reaches an entity that waits for this very ask, the ask is refused. The ask that closes a circle finds it.

import type { Task } from '../../engine/program/program.ts'
import { namesOf } from '../../messages/topics.ts'
import { recordPartOf } from '../../state/byte-strings.ts'
import { encodeValue } from '../../state/values.ts'
import type { Mailbox } from '../mailbox/mailboxes.ts'
import { type Deadlock, type EntityPlace, labelOf, type Probe } from '../store/records.ts'

/** Keeps a probe within the size of a record. A longer circle ends by the timeouts of its asks. */
const VISITED_MAX = 1000

/** Takes a probe one step further from the entity with this label. */
export function followProbe(
  task: Task,
  label: string,
  mailbox: Mailbox | undefined,
  probe: Probe,
): void {
  const { chain, probe: origin } = probe
  if (probe.visited.includes(label) || probe.visited.length === VISITED_MAX) return
  const visited = [...probe.visited, label]
  for (const place of mailbox?.call?.asked ?? []) {
    const at = chain.indexOf(labelOf(place.kind, place.id))
    if (at < 0) send(task, place, { ...probe, visited })
    else
      return send(task, origin, {
        deadlock: origin.sequence,
        cycle: [...chain.slice(at), ...visited, ...chain.slice(at, at + 1)],
      })
  }
}

function send(task: Task, { kind, id, partition }: EntityPlace, envelope: Probe | Deadlock): void {
  task.send(namesOf(kind).inbox, { partition, key: id, value: recordPartOf(encodeValue(envelope)) })
}
