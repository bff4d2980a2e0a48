// Tells the user which line declares the writers that a task has had to guess.
import { ActorlogError } from '@actorlog/client'
import { warnOnce } from '../../cluster/thread-client.ts'
import type { Task } from '../../engine/program/program.ts'
import { warnOfCircle } from '../groups/circle-warning.ts'
import { readGroup } from '../groups/upstream-group.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { GuessedWriters } from './guessed-writers.ts'

/** A partition of an input. */
interface Source {
  readonly topic: { readonly name: string }
  readonly guessed: GuessedWriters
}

/** One for each task. A system warns once for each processor. */
export class MissingNames {
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #sources: readonly Source[]
  /** How many guessed writers have been looked at. */
  #count = 0

  constructor(settings: ProcessorSettings, task: Task, sources: readonly Source[]) {
    this.#settings = settings
    this.#task = task
    this.#sources = sources
  }

  /** Call it with each commit, once event time matters to the processor or to the readers of its outputs. */
  report(): void {
    const writers = this.#sources.flatMap(({ guessed }) => guessed.all)
    const circular = writers.find(({ isCircular }) => isCircular)
    if (circular !== undefined) warnOfCircle(this.#task.client, this.#settings, circular.name)
    if (writers.length === this.#count) return
    this.#count = writers.length
    this.#warn().catch((error: unknown) => {
      // The next commit asks the brokers again.
      if (error instanceof ActorlogError) this.#count = 0
      else this.#task.fail(error)
    })
  }

  async #warn(): Promise<void> {
    const { name: own, owner, filledBy } = this.#settings
    const unnamed = new Set<string>()
    const lines: string[] = []
    const unknown = new Set<string>()
    for (const { topic, guessed } of this.#sources) {
      const names: string[] = []
      for (const { name } of guessed.all) if (await this.#mayBeNamed(name)) names.push(name)
      if (names.length === 0) continue
      for (const name of names) unnamed.add(name)
      const named = filledBy.get(topic.name)?.names ?? []
      for (const name of named) if (await this.#mayBeMisspelt(name)) unknown.add(name)
      const all = [...named, ...names.toSorted()]
      const items = [
        ...all.map((it) => quoted([it])),
        ...(filledBy.get(topic.name)?.entities ?? []),
      ]
      const list = items.length === 1 ? quoted(all) : `[${items.join(', ')}]`
      lines.push(`{ topic: '${topic.name}', filledBy: ${list} }`)
    }
    if (lines.length === 0) return
    const doubt =
      unknown.size === 0
        ? ''
        : ` No processor has committed anything as ${quoted([...unknown])}: leave out a name that is misspelt.`
    warnOnce(
      this.#task.client,
      `${owner} does not name its writers`,
      `The processor '${own}' reads the records of ${quoted([...unnamed].toSorted())}, which its 'input' does not name, so records can be late. Write ${lines.join(' and ')} in 'input'.${doubt} Where you have given the topic as a value, keep that value as 'topic', for its codecs.`,
    )
  }

  async #mayBeMisspelt(name: string): Promise<boolean> {
    if (this.#settings.definedBefore.has(name)) return false
    const { frontiers, refusal } = await readGroup(this.#task.client, name, undefined, 0)
    return frontiers.length === 0 && refusal === undefined
  }

  /** A name that closes a circle would be refused. */
  async #mayBeNamed(name: string): Promise<boolean> {
    const { name: own } = this.#settings
    if (name === own) return false
    const { upstream } = await readGroup(this.#task.client, name, undefined, 0)
    return !upstream.includes(own)
  }
}

function quoted(names: readonly string[]): string {
  return names.map((name) => `'${name}'`).join(', ')
}
