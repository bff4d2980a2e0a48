// The process warnings that stand in for a listener of the system's events. Dropped tells and lost states may come by
// the thousand, so those of one kind share a warning with their count.

import { plural } from '@actorlog/io-interfaces/wording'
import { emitRedactedWarning } from '@actorlog/io-node/credentials'
import { messageOf } from '@actorlog/io-node/errors'
import type { ActorDoors } from '../../actor-doors.ts'
import { describeError } from '../../errors.ts'
import { labelOf } from '../api/address.ts'
import type { ActorEvent } from '../api/events.ts'
import type { Blocker } from '../api/view.ts'

/** Events of one kind, of the actors of one definition. */
interface Tally {
  /** Makes the warning from the count and the actors' names. */
  readonly text: (count: number, actors: string) => string
  readonly label: string
  hasOthers: boolean
  count: number
}

/** The first events are warned of at once, and later ones at most this often. */
const INTERVAL_MS = 1000
const NAMES_MAX = 10

const WHY_DROPPED: Readonly<Record<string, string>> = {
  stopped: 'the actor has stopped',
  full: "the mailbox was full, and has overflow: 'reject' or a full stash",
  'not-committed': "the sender's changes were not committed",
  'not-encodable': 'the arguments could not be sent',
  'not-loadable': 'the module could not be imported',
  'worker-died': 'the worker thread has died',
}

/** The warnings of one system. */
export class Warnings {
  readonly #doors: ActorDoors
  readonly #tallies = new Map<string, Tally>()
  /** Set while a flush is due. */
  #cancel: (() => void) | undefined

  constructor(doors: ActorDoors) {
    this.#doors = doors
  }

  add(event: ActorEvent): void {
    const single = warningOf(event)
    if (single !== undefined) return emitRedactedWarning(single, 'ActorWarning')
    if (event.type === 'deadLetter' && event.reason === 'refused') {
      const first = `The first was '${event.message}': ${messageOf(event.error)}`
      this.#count('refused', event, 1, (count, actors) => {
        return `${actors} refused ${plural(count, 'message')} that no asker waits for. ${first}`
      })
    } else if (event.type === 'deadLetter') {
      const { message, reason, outcome } = event
      const fate = outcome === 'unknown' ? 'may not have been handled' : 'dropped'
      this.#count(`${reason} ${outcome}`, event, 1, (count, actors) => {
        const verb = outcome === 'unknown' ? '' : count === 1 ? 'was ' : 'were '
        return `${plural(count, 'tell')} to ${actors} ${verb}${fate}: ${WHY_DROPPED[reason]}. The first was '${message}'.`
      })
    } else if (event.type === 'actorFailed' && event.lostStates !== undefined) {
      this.#count('state', event, event.lostStates, (count, actors) => {
        const cause = `a handler threw, first '${event.handler}'`
        return `${actors} lost ${plural(count, 'state')}: ${cause}. To refuse a message and keep the state, throw a RefusalError.`
      })
    }
  }

  /** Warns of what is counted so far. */
  flush(): void {
    this.#cancel?.()
    this.#cancel = undefined
    for (const { text, label, hasOthers, count } of this.#tallies.values())
      emitRedactedWarning(text(count, hasOthers ? `${label} and others` : label), 'ActorWarning')
    this.#tallies.clear()
  }

  #count(kind: string, actor: { name: string; id: string }, by: number, text: Tally['text']): void {
    const key = `${kind} ${actor.name}`
    const label = labelOf(actor)
    const tally = this.#tallies.get(key) ?? { text, label, hasOthers: false, count: 0 }
    this.#tallies.set(key, tally)
    tally.count += by
    tally.hasOthers ||= label !== tally.label
    if (this.#cancel !== undefined) return
    let isCancelled = false
    this.#doors.nextTurn(() => {
      if (!isCancelled) this.#flushAndPause()
    })
    this.#cancel = () => {
      isCancelled = true
    }
  }

  #flushAndPause(): void {
    const hadAny = this.#tallies.size > 0
    this.flush()
    if (!hadAny) return
    const timer = this.#doors.timer(INTERVAL_MS, () => this.#flushAndPause())
    this.#cancel = () => timer.cancel()
  }
}

/** The warning for an event that gets one of its own; undefined for the others. */
function warningOf(event: ActorEvent): string | undefined {
  if (event.type === 'actorFailed' && !event.isAsk) {
    const { handler, error, lostStates } = event
    const lost = lostStates === undefined ? '' : `\nThat has cost ${plural(lostStates, 'state')}.`
    return `${labelOf(event)} failed in '${handler}': ${describeError(error)}${lost}`
  }
  if (event.type === 'deadLetter' && event.reason === 'commit-unknown')
    return `'${event.message}' was not sent to ${labelOf(event)}, though its sender's changes may have been committed.`
  if (event.type === 'deadLetter' && event.reason === 'failed')
    return `'${event.message}' to ${labelOf(event)} is a dead letter: ${describeError(event.error)}`
  if (event.type === 'workflowFailed' || event.type === 'workflowWarning')
    return messageOf(event.error)
  if (event.type === 'workerBlocked') {
    const { worker, blockedMs, limitMs } = event
    const end = Number.isFinite(limitMs) ? ` It is ended after ${limitMs} ms in all.` : ''
    const text = `Worker ${worker} has been blocked for ${blockedMs} ms, and all its actors wait.${end} If that is meant, give the pool a 'jobTimeout', or the system a 'blockedTimeout'.`
    return [text, ...blockerLines(event)].join('\n')
  }
  if (event.type === 'workerDied') {
    const { worker, reason, actors, unfinished } = event
    const lines = [`Worker ${worker} died and restarts: ${reason}`]
    if (actors > 0) lines.push(`It had ${plural(actors, 'actor')}, whose state in memory is lost.`)
    if (unfinished > 0)
      lines.push(`It had sent ${plural(unfinished, 'unfinished message')}, which may be lost.`)
    return [...lines, ...blockerLines(event)].join('\n')
  }
  if (event.type !== 'closeTimedOut') return undefined
  const names = listed('Cut short', event.actors) + listed('Services not closed', event.services)
  if (event.dropped === 0)
    return `Actors had not stopped at the timeout of close(), ${event.timeoutMs} ms. No message was dropped.${names}`
  return `Actors were still busy at the timeout of close(), ${event.timeoutMs} ms. That has dropped ${plural(event.dropped, 'unfinished message')}. close({ timeout: Infinity }) waits for all messages.${names}`
}

function blockerLines({ running, candidates = [], stack }: Blocker): string[] {
  const calls = (running === undefined ? candidates : [running])
    .map((call) => `'${call.message}' of ${labelOf(call)}`)
    .join(', ')
  const named = `${running === undefined ? 'Unfinished' : 'Running'}: ${calls}.`
  return [...(calls === '' ? [] : [named]), ...(stack === undefined ? [] : [stack])]
}

function listed(title: string, names: readonly string[] | undefined): string {
  if (names === undefined) return ''
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
  return `\n${title}: ${names.slice(0, NAMES_MAX).join(', ')}${more}.`
}
