// Sets a cluster's marks, and reads its history together with what its schema registry has noted.
import type { ActivitySpan, Cluster as Brokers, Recording } from '@actorlog/broker'
import type { Answer } from '@actorlog/schema-registry/thread'
import { OWN_HISTORY } from './own-clients.ts'
import { RegistryNotes } from './registry-notes.ts'

/** All that is known of one span. */
export interface Notes extends Recording {
  readonly registry: RegistryNotes
}

const all = new WeakMap<Brokers, ClusterNotes>()

export function notesOf(brokers: Brokers): ClusterNotes {
  const notes = all.get(brokers) ?? new ClusterNotes(brokers.history)
  all.set(brokers, notes)
  return notes
}

/** The notes of one cluster. */
export class ClusterNotes {
  readonly #history: Brokers['history']
  readonly #registry: Record<ActivitySpan, RegistryNotes>

  constructor(history: Brokers['history']) {
    const run = new RegistryNotes()
    this.#history = history
    this.#registry = { run, mark: run }
  }

  readonly registryAnswered = (answer: Answer): void => {
    const { request, refusal } = answer
    for (const notes of new Set(Object.values(this.#registry))) notes.note(answer, Date.now())
    if (refusal !== undefined) this.#history.tell({ kind: 'schema-refused', request, ...refusal })
  }

  /** Begins the history, unless it has begun. */
  begin(): Promise<void> {
    return this.#history.begin(OWN_HISTORY)
  }

  /** Begins a test. */
  async mark(): Promise<void> {
    this.#registry.mark = new RegistryNotes()
    await this.begin()
    await this.#history.mark()
  }

  async read(span: ActivitySpan): Promise<Notes> {
    const registry = this.#registry[span]
    return { ...(await this.#history.read(span)), registry }
  }
}
