// Creates the topics that the application needs, and does not create itself.

import { FOR_NEW_TOPICS, firstFaultMs } from '@actorlog/chaos-run'
import type { ApplicationRunner } from '@actorlog/chaos-run/runner'
import { namedTopics } from './named-topics.ts'
import { messageOf, type RunContext } from './run-context.ts'

/** Time for an application to create a missing topic itself. */
const CREATE_MS = 2_000
/** An application may fail this long after it was told that a topic is missing. */
const FAILURE_MS = 2_000

/** Follows `missingTopics` of the history. */
export class MissingTopics {
  readonly #context: RunContext
  readonly #command: readonly string[]
  #handled = 0
  #hasSearched = false
  #handledAtMs = Number.NEGATIVE_INFINITY

  constructor(context: RunContext, command: readonly string[]) {
    this.#context = context
    this.#command = command
  }

  /** A failure of the application may be due to a missing topic now. */
  get isRecent(): boolean {
    return this.#hasNew() || this.#context.now() - this.#handledAtMs < FAILURE_MS
  }

  /** Runs until the run is over. */
  async create(runner: ApplicationRunner): Promise<void> {
    const { cluster, history, signal, now, warn } = this.#context
    const { waits } = runner.context
    while (await waits.until(() => this.#hasNew())) {
      if (!(await waits.sleep(CREATE_MS))) return
      const asked = [...history.missingTopics].slice(this.#handled)
      const named = await this.#search()
      // A fault may say of any topic that it is unknown, and may keep the cluster from listing them.
      const needed = [...new Set([...asked, ...named.keys()])].filter(
        (name) => firstFaultMs(history) > now() || !history.topics.includes(name),
      )
      try {
        const existing = needed.length === 0 ? [] : await cluster.admin.listTopics({ signal })
        const names = needed.filter((name) => !existing.some((each) => each.name === name))
        if (names.length > 0) {
          const topics = names.map((name) => ({ name }))
          await cluster.admin.createTopics(topics, { ifNotExists: true, signal })
          // Some consumers look for a missing topic only every five minutes.
          for (const instance of history.topics.length === 0 ? runner.instances.running : [])
            runner.instances.crash(instance, { text: FOR_NEW_TOPICS }, 0)
        }
        for (const name of names) {
          history.createdTopics.set(name, now())
          if (!asked.includes(name))
            warn(`created the topic ${name}: no request names it, but ${named.get(name)} does`)
        }
      } catch (error) {
        if (!signal.aborted) warn(`cannot create ${needed.join(', ')}: ${messageOf(error)}`)
      }
      this.#handled += asked.length
      this.#handledAtMs = now()
    }
  }

  #hasNew(): boolean {
    return this.#context.history.missingTopics.size > this.#handled || this.#isSearchDue()
  }

  /** A client such as kafka-go looks its output topic up in the list of all topics, and fails without a request. */
  #isSearchDue(): boolean {
    const { protocol, sends } = this.#context.history
    return !this.#hasSearched && protocol.listsAllTopics && sends.counts.sent === 0
  }

  async #search(): Promise<ReadonlyMap<string, string>> {
    if (!this.#isSearchDue()) return new Map()
    const named = await namedTopics(this.#command, this.#context.env, process.cwd())
    this.#hasSearched = true
    return named
  }
}
