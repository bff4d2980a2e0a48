// The message that blocks an entity, as its waiting askers learn of it. Such a notice is a record of the kind's replies
// whose key no call has, and whose value is a Blocker, or empty once the message is done. Pure.

import { WORKFLOW_PREFIX } from '@actorlog/stateful-engine/messages'
import { decodeValue } from '@actorlog/stateful-engine/state'

/** The first message of an entity, which waits for its next attempt or for other code. */
export interface Blocker {
  readonly message: string
  readonly error: string
  readonly isHeld: boolean
}

/** The entity's id follows. */
export const NOTICE_PREFIX = 'blocked:'

/** Beyond this, the oldest notice is forgotten, and an ask to its entity times out without it. */
const NOTICES_MAX = 20_000
const PLAIN_WORD = /^\w[\w.:@/-]*$/

/** What a caller knows of the blocked entities of one kind. */
export class Blockers {
  /** By id, encoded. */
  readonly #notices = new Map<string, string>()

  note(id: string, notice: string): void {
    this.#notices.delete(id)
    if (notice !== '') this.#notices.set(id, notice)
    const [oldest] = this.#notices.size > NOTICES_MAX ? this.#notices.keys() : []
    if (oldest !== undefined) this.#notices.delete(oldest)
  }

  /** For the error of an ask that has timed out; undefined if the entity is not known to be blocked. */
  explain(kind: string, id: string): string | undefined {
    const notice = this.#notices.get(id)
    if (notice === undefined) return undefined
    const { message, error, isHeld } = decodeValue<Blocker>(notice)
    const state = isHeld ? 'waits for other code' : 'has failed and is tried again'
    const name = message === '' ? 'a message' : `'${message}'`
    return `The entity is blocked by ${name}, which ${state}: ${sentenceOf(error)} ${commandFor(kind, id)}`
  }
}

/** Names what a person can do about the message that blocks an entity. */
export function commandFor(kind: string, id: string): string {
  const word = PLAIN_WORD.test(id) ? id : `'${id.replaceAll("'", "'\\''")}'`
  if (kind.startsWith(WORKFLOW_PREFIX))
    return `To see the run: actorlog workflow get ${kind.slice(WORKFLOW_PREFIX.length)} ${word}`
  return `To give that message up: actorlog entity skip ${kind} ${word} --blocked`
}

/** With one full stop at its end. */
export function sentenceOf(text: string): string {
  return `${text.replace(/\.$/, '')}.`
}
