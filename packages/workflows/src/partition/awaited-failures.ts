// The failures that were sent to a caller of `result()`. That caller may have died or aborted, so a failure is reported
// unless a caller confirms it.

import type { ExtensionHost } from '@actorlog/entities/extension'
import { type Thrown, unpackThrown } from '@actorlog/runtime/actors'
import { isKilledByTest } from '@actorlog/stateful-engine/cluster'
import { wakeAt } from '@actorlog/stateful-engine/handlers'
import { redactedError } from '@actorlog/stateful-engine/messages'

const CONFIRMED_WITHIN_MS = 10_000

/** `dueAt` is undefined until the failure is committed. */
type Failure = { readonly id: string; readonly error: Thrown; dueAt?: number }

/** Those of one partition. */
export class AwaitedFailures {
  readonly #host: ExtensionHost
  /** In the order of their commits. */
  readonly #failures = new Set<Failure>()
  /** The latest of each id, which may fail again after a retry. */
  readonly #byId = new Map<string, Failure>()

  constructor(host: ExtensionHost) {
    const { signal, thread } = host.task
    this.#host = host
    // A test kills the process after a commit, before any caller can confirm.
    if (!isKilledByTest(thread)) signal.addEventListener('abort', () => this.reportDue(true))
  }

  /** Before the commit, as a caller may read it before this process learns of it. */
  add(id: string, error: Thrown): void {
    const { task } = this.#host
    const failure: Failure = { id, error }
    this.#failures.add(failure)
    this.#byId.set(id, failure)
    task.afterCommit(() => {
      failure.dueAt = task.client.doors.clock.timestamp() + CONFIRMED_WITHIN_MS
      this.reportDue(task.signal.aborted)
    })
  }

  confirm(id: string): void {
    const failure = this.#byId.get(id)
    if (failure !== undefined) this.#forget(failure)
  }

  /** With `isLast`, no confirmation can come any more. */
  reportDue(isLast: boolean): void {
    const { task, kind } = this.#host
    for (const failure of this.#failures) {
      const { id, error, dueAt } = failure
      const now = task.client.doors.clock.timestamp()
      if (dueAt === undefined) return
      if (dueAt > now && !isLast) return wakeAt(task, dueAt, now)
      this.#forget(failure)
      task.thread.report({
        type: 'workflowFailed',
        name: kind.name,
        id,
        error: redactedError(unpackThrown(error)),
      })
    }
  }

  #forget(failure: Failure): void {
    this.#failures.delete(failure)
    if (this.#byId.get(failure.id) === failure) this.#byId.delete(failure.id)
  }
}
