// Takes the differences that a person accepts before they have held a run (`tools/accept.ts`).

import type { ExtensionHost } from '@actorlog/entities/extension'
import { stateKey } from '@actorlog/entities/extension'
import { ActorError } from '@actorlog/runtime/actors'
import { simulatedStartOf } from '@actorlog/stateful-engine/cluster'
import { type Acceptance, labelOf } from '@actorlog/stateful-engine/messages'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { RunInput } from '../decisions/changes.ts'
import { withLaterKeys, withOwnKeys } from '../replay/acceptance.ts'
import type { WorkflowSettings } from '../settings.ts'
import { LATER_KEYS, type LaterKeys, RunKeys } from '../store/records.ts'

/** Of one partition. */
export class Acceptances {
  readonly #host: ExtensionHost
  readonly #name: string
  readonly #codeSince: number
  /** By run, until its next message. They are not stored, since the next owner may have other code. */
  readonly #ofThisCode = new Map<string, RunInput['accepts']>()

  constructor(host: ExtensionHost, settings: WorkflowSettings) {
    this.#host = host
    this.#name = settings.name
    // A simulated clock has not seen the definition, which outlives its processes.
    this.#codeSince = simulatedStartOf(host.task.thread) ?? settings.definedAt
  }

  add(id: string, { ownKeys, laterKeys, ofCodeAt, ids }: Acceptance): void {
    const { task, kind, deliver } = this.#host
    const { store, client } = task
    if (laterKeys !== undefined) {
      const before = decodeValue<LaterKeys>(store.get(LATER_KEYS)?.value ?? '[]')
      const all = withLaterKeys(before, laterKeys, client.doors.clock.timestamp())
      store.put(LATER_KEYS, { value: encodeValue(all) })
    }
    if (store.get(stateKey(id)) === undefined) return
    if (ownKeys !== undefined) {
      const key = new RunKeys(id).acceptedAhead
      const before = decodeValue<number[]>(store.get(key)?.value ?? '[]')
      store.put(key, { value: encodeValue(withOwnKeys(before, ownKeys)) })
    }
    if (ofCodeAt === undefined) return
    if (ofCodeAt >= this.#codeSince) {
      this.#ofThisCode.set(id, (its) => ids?.includes(its) ?? true)
      return deliver(id, 'resume', [])
    }
    const text = `${labelOf(this.#name, id)}: An acceptance is ignored, as it was given before this process began, and so perhaps for other code. Check, and accept again.`
    const error = new ActorError('ACTOR_FAILED', text)
    task.thread.report({ type: 'workflowWarning', name: kind.name, id, error })
  }

  /** For the message that the run handles now. */
  take(id: string): RunInput['accepts'] {
    const accepts = this.#ofThisCode.get(id)
    if (accepts !== undefined) this.#ofThisCode.delete(id)
    return accepts
  }
}
