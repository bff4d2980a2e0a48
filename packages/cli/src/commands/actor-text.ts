// Formats actors, threads and traced messages for a terminal.

import type { ActorCrash, ActorInfo, ActorState, ThreadInfo, TracedMessage } from '@actorlog/broker'
import { jsonLine, plural, prettyJson, printable } from '@actorlog/user-io/text'
import { table } from '../output/table.ts'

/** Paths are whole, so that they can be pasted; a child follows its parent. */
export function actorTable(actors: readonly ActorInfo[], columns: number | undefined): string {
  const rows = actors.map((it) => [it.path, it.kind, it.thread, it.mailbox, it.restarts, it.status])
  return table(['PATH', 'KIND', 'THREAD', 'MAILBOX', 'RESTARTS', 'STATUS'], rows, columns)
}

export function threadTable(threads: readonly ThreadInfo[], columns: number | undefined): string {
  const rows = threads.map(({ name, broker, status, actors, restarts, ringFill }) => {
    return [name, broker, status, actors, restarts, `${Math.round(ringFill * 100)}%`]
  })
  return table(['THREAD', 'BROKER', 'STATUS', 'ACTORS', 'RESTARTS', 'RING-FILL'], rows, columns)
}

export function stateText(actor: ActorState): string {
  const lines = [
    `${actor.path}  ${actor.kind} on thread ${actor.thread}  ${actor.status}`,
    `  mailbox     ${actor.mailbox} of ${actor.mailboxCapacity}; ${actor.received} received`,
    `  on failure  ${actor.onFailure}; ${plural(actor.restarts, 'restart')}`,
    `  children    ${actor.children}`,
    `  timers      ${actor.timers.join(', ') || '-'}`,
  ]
  const state = actor.state === null ? '' : `\n${prettyJson(actor.state)}`
  return `${lines.map((line) => printable(line)).join('\n')}\n${state}`
}

export function crashText({ path, broker, outcome }: ActorCrash): string {
  const consequences: Readonly<Record<ActorCrash['outcome'], string>> = {
    restarted: 'it restarts with a fresh state',
    stopped: 'it has stopped',
    'broker-restarted': `that took broker ${broker} down, which restarts`,
  }
  return `crashed ${path}: ${consequences[outcome]}`
}

/** The time is in UTC. */
export function traceLine({
  timestamp,
  path,
  type,
  fields,
  dropped,
  thread,
}: TracedMessage): string {
  const time = new Date(timestamp).toISOString().slice(11, 23)
  const gap = dropped === 0 ? '' : `… ${plural(dropped, 'message')} of ${thread} left out\n`
  return `${gap}${time}  ${printable(`${path}  ${type}`)}  ${jsonLine(fields)}`
}
