// What an actor has sent may still be on its thread when it stops or restarts: behind a full mailbox, behind a commit,
// or in the hook `stop` that follows a failure. The news leaves at once, since a later child may take the actor's key.
// It says that messages may be left, and each listener then asks for them before it goes on.
import type { StopReason } from '../api/stop-reason.ts'
import type { Endpoint } from '../thread/endpoint.ts'
import type { Cell } from './cell.ts'

/** The last messages of the actors of one thread. */
export class LastMessages {
  /** How many listeners wait. */
  requests = 0
  readonly #endpoint: Endpoint
  /** By key: the actors that have stopped, and may still send. */
  readonly #sending = new Map<string, Promise<unknown>>()

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint
    endpoint.serve('lastMessages', (caller, key: string, watcher?: string) =>
      this.#deliver(caller, key, watcher),
    )
    endpoint.serve('ping', () => {})
  }

  /** The hook of an actor that was killed is not waited for, since it may wait for the handler that was given up. */
  stopped(cell: Cell, reason: StopReason): void {
    const { parts, cleanup, awaited, commits, childrenEnded } = cell
    const { key } = parts
    const mayHookRun =
      (awaited ?? childrenEnded) !== undefined || this.#endpoint.userServices.isDisturbed
    const hook = mayHookRun && 'error' in reason ? cleanup : undefined
    if ((hook ?? commits?.last ?? childrenEnded) === undefined) return
    const sent: Promise<unknown> = Promise.allSettled([hook, commits?.last, childrenEnded]).then(
      () => this.#sending.get(key) === sent && this.#sending.delete(key),
    )
    this.#sending.set(key, sent)
  }

  /** Nothing shows who has sent a waiting message, so each counts. */
  mayBeLeft(key: string): boolean {
    return this.#endpoint.channels.backlogs.size > 0 || this.#sending.has(key)
  }

  /** Without a `watcher`, the caller may go on to use any actor. */
  async #deliver(caller: number, key: string, watcher: string | undefined): Promise<void> {
    const endpoint = this.#endpoint
    const { channels } = endpoint
    this.requests++
    await this.#sending.get(key)
    this.requests--
    if (watcher !== undefined) return channels.backlogs.get(watcher)?.sendBacklog()
    for (const channel of channels.backlogs.values()) channel.sendBacklog()
    // The answer follows the messages to the caller's thread, but could overtake those to a third.
    const threads = new Set(channels.receivers.flat().map(({ worker }) => worker))
    const others = [...threads].filter((it) => it !== caller && it !== endpoint.index)
    await Promise.allSettled(others.map((thread) => endpoint.call(thread, 'the system', 'ping')))
  }
}
