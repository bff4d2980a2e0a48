// The last failures of a system, and of each actor. The main thread keeps them, so that they outlast a dead worker.
import { textWithoutCredentials } from '@actorlog/io-node/credentials'
import { isError, messageOf, stackOf } from '@actorlog/io-node/errors'
import type { FailureView } from '../../api/view.ts'

const OF_SYSTEM = 20
const OF_ACTOR = 5
/** Beyond this, the actor whose last failure is the oldest is forgotten. */
const ACTORS_MAX = 1000
const ERROR_CHARS_MAX = 4000

/** One for each system. */
export class RecentFailures {
  #all: FailureView[] = []
  readonly #byActor = new Map<string, FailureView[]>()

  /** Only text is kept, since an error may hold on to any amount of data. */
  add({ error, ...rest }: Omit<FailureView, 'error'> & { readonly error: unknown }): void {
    const text = (isError(error) ? stackOf(error) : undefined) ?? messageOf(error)
    // With room, since a credential that is cut in half would not be recognized.
    const failure = { ...rest, error: text.slice(0, 2 * ERROR_CHARS_MAX) }
    const key = keyOf(failure)
    const earlier = this.#byActor.get(key) ?? []
    this.#byActor.delete(key)
    if (this.#byActor.size === ACTORS_MAX)
      this.#byActor.delete(this.#byActor.keys().next().value ?? '')
    this.#byActor.set(key, [failure, ...earlier].slice(0, OF_ACTOR))
    this.#all = [failure, ...this.#all].slice(0, OF_SYSTEM)
  }

  get all(): readonly FailureView[] {
    return this.#all.map(redacted)
  }

  of(actor: Pick<FailureView, 'name' | 'id'>): readonly FailureView[] {
    return this.#byActor.get(keyOf(actor))?.map(redacted) ?? []
  }
}

function redacted(failure: FailureView): FailureView {
  return { ...failure, error: textWithoutCredentials(failure.error, ERROR_CHARS_MAX) }
}

function keyOf({ name, id }: Pick<FailureView, 'name' | 'id'>): string {
  return JSON.stringify([name, id])
}
