// Collects what is missing from an answer, and says it in one line.

import type { ActorlogError, Admin, CallOptions } from '@actorlog/client'
import { someOf } from '@actorlog/user-io/text'

/** The options of a call that returns what can be had. */
export interface PartialCall extends CallOptions {
  readonly timeout: number
  readonly onUnavailable: (error: Pick<ActorlogError, 'message'>) => void
}

/** Makes such options for the calls of a command or a route, with the time that it has left. */
export interface PartialAnswer {
  /** For a call without whose results the output has unknown values. */
  values(): PartialCall
  /** For a call without whose results the output lacks rows or records. */
  items(): PartialCall
}

/** The partitions, groups and brokers that were unavailable. */
export class Unavailable {
  readonly #subjectsByCause = new Map<string, Set<string>>()

  /** For the option `onUnavailable`. */
  readonly add = ({ message }: Pick<ActorlogError, 'message'>): void => {
    const at = message.lastIndexOf(': ')
    const cause = at < 0 ? message : message.slice(at + 2)
    const subjects = this.#subjectsByCause.get(cause) ?? new Set()
    if (at >= 0) subjects.add(message.slice(0, at))
    this.#subjectsByCause.set(cause, subjects)
  }

  /** Such as `orders-1, orders-4: no leader is available`; undefined if nothing is missing. */
  get text(): string | undefined {
    const parts = [...this.#subjectsByCause].map(([cause, subjects]) =>
      subjects.size === 0 ? cause : `${someOf([...subjects])}: ${cause}`,
    )
    return parts.length === 0 ? undefined : parts.join('; ')
  }
}

/** Whether a broker, a leader or the controller that is unavailable could be the cause. */
export function mayBeOutage({ code, retriable }: ActorlogError): boolean {
  return code.endsWith('TIMED_OUT') || (retriable && !code.startsWith('UNKNOWN_'))
}

/** What is unavailable now; undefined if nothing is found in that time. */
export async function outagesText(admin: Admin, timeout: number): Promise<string | undefined> {
  const unavailable = new Unavailable()
  for (const each of await admin.findOutages({ timeout })) unavailable.add(each)
  return unavailable.text
}
