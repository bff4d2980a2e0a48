// Finds entities that wait for each other's answers. A handler's ask that has to wait sends a probe along the open asks
// of the entity that it waits for. Each receiver checks that the ask which the probe has followed is still unanswered.
// If the probe comes back to the waiting ask itself, that is refused. The ask that closes a circle finds it.
// An ask that has lost a `Promise.race` is still open, so its handler counts as waiting for it.

import { recordPartOf } from '@actorlog/io-node/byte-strings'
import { ActorError } from '@actorlog/runtime/actors'
import {
  type Deadlock,
  type EntityPlace,
  labelOf,
  namesOf,
  type Probe,
} from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { encodeValue } from '@actorlog/stateful-engine/state'
import type { Mailbox } from '../mailbox/mailboxes.ts'

/** Keeps a probe within the size of a record. A longer circle ends by the timeouts of its asks. */
const VISITED_MAX = 1000

/** Takes a probe one step further, from a mailbox of this kind. */
export function followProbe(
  task: Pick<Task, 'send'>,
  kind: string,
  { first, openAsks }: Mailbox,
  probe: Probe,
): void {
  const { probe: origin, chain, waiting } = probe
  const entity = labelOf(kind, first.id)
  // A read beside the entity's other messages waits by itself.
  const label = first.isRead === true ? `${entity} (read)` : entity
  const isKnown = first.isRead !== true && probe.visited.includes(label)
  if (isKnown || probe.visited.length >= VISITED_MAX) return
  const visited = [...probe.visited, label]
  for (const ask of openAsks ?? []) {
    const isWaitingAsk =
      waiting === undefined || waiting === ''
        ? entity === chain.at(-1) && ask.kind === origin.kind && ask.id === origin.id
        : ask.reply === waiting
    if (isWaitingAsk) {
      const cycle = [...visited, ...visited.slice(0, 1)]
      return send(task, origin, { deadlock: origin.sequence, cycle })
    }
    send(task, ask, { ...probe, visited, waiting: waiting ?? '', followed: ask.reply })
  }
}

/** `cycle` has the entities that would wait for each other. */
export function deadlockError(cycle: readonly string[]): ActorError {
  const text = `The ask is refused, as these entities would wait for each other: ${cycle.join(' → ')}.`
  return new ActorError('ACTOR_DEADLOCK', text, { outcome: 'not-written' })
}

function send(
  task: Pick<Task, 'send'>,
  { kind, id, partition }: EntityPlace,
  envelope: Probe | Deadlock,
): void {
  task.send(namesOf(kind).inbox, { partition, key: id, value: recordPartOf(encodeValue(envelope)) })
}
