// Reaches the inspectors of a cluster's threads, without ever waiting long for one that is paused, stuck or dying.
import { ActorError, type RemoteInspector } from '@actorlog/runtime'
import type { Host } from '../host.ts'
import type { Member } from '../member.ts'
import type { ActorPlace, ThreadInfo } from './reports.ts'

/** A thread answers between two turns, so within milliseconds unless it is blocked. */
const ANSWER_MS_MAX = 3000

/** One thread of a member. */
export interface Thread extends ActorPlace {
  readonly member: Member
}

/** The answer of a thread, or why there is none. */
export type Answer<Value> =
  | { readonly status: 'running'; readonly value: Value }
  | { readonly status: Exclude<ThreadInfo['status'], 'running'> }

/** The threads of a cluster's current members. */
export class Threads {
  readonly #host: Host
  readonly #members: () => readonly Member[]

  constructor(host: Host, members: () => readonly Member[]) {
    this.#host = host
    this.#members = members
  }

  get all(): Thread[] {
    return this.#members().flatMap((member) => {
      const names = this.#host.threadsOf?.(member.node) ?? [member.node]
      return names.map((thread) => ({ member, broker: member.id, thread }))
    })
  }

  async ask<Value>(
    { member, thread }: Thread,
    call: (inspector: RemoteInspector) => Promise<Value>,
  ): Promise<Answer<Value>> {
    const { inspector, timer } = this.#host
    if (member.state === 'paused') return { status: 'paused' }
    if (inspector === undefined) return { status: 'unresponsive' }
    let cancel = (): void => {}
    const late = new Promise<Answer<Value>>((resolve) => {
      cancel = timer(ANSWER_MS_MAX, () => resolve({ status: 'unresponsive' }))
    })
    try {
      const answer = call(inspector(thread)).then(
        (value) => ({ status: 'running', value }) as const,
      )
      return await Promise.race([answer, late])
    } catch (error) {
      if (error instanceof ActorError) return { status: 'down' }
      throw error
    } finally {
      cancel()
    }
  }
}
