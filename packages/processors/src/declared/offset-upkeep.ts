// Later processors go by the offsets of this processor's group. Those can expire, be deleted, or hold an earlier
// declaration, and a partition that gets no record would never commit them again.
import { ActorlogError } from '@actorlog/client'
import type { Task } from '@actorlog/stateful-engine/program'
import { readGroup } from '../groups/upstream-group.ts'
import { isSameDeclaration } from '../records/declaration.ts'
import { sourceName } from '../records/watermark.ts'
import type { ProcessorSettings } from '../settings.ts'

const INTERVAL_MS = 600_000

/** One for each task. */
export class OffsetUpkeep {
  readonly #settings: ProcessorSettings
  readonly #task: Task
  /** By the wall clock. */
  #dueAt: number

  constructor(settings: ProcessorSettings, task: Task) {
    this.#settings = settings
    this.#task = task
    const now = task.client.doors.clock.timestamp()
    this.#dueAt = task.progress === undefined ? now + INTERVAL_MS : now
  }

  /** Looks at the group beside the steps, if that is due. */
  step(now: number): void {
    if (now < this.#dueAt) return
    this.#dueAt = now + INTERVAL_MS
    this.#check().catch((error: unknown) => {
      // The next check asks the brokers again.
      if (!(error instanceof ActorlogError)) this.#task.fail(error)
    })
  }

  async #check(): Promise<void> {
    const task = this.#task
    const { name, declaration } = this.#settings
    const { offsets, frontiers } = await readGroup(task.client, name, undefined)
    const stored = frontiers[task.partition]
    const isOutdated = stored && !isSameDeclaration(stored.chain?.declaration, declaration)
    const isBehind = task.inputs.some(
      ({ topic, position }) =>
        (offsets.get(sourceName(topic.name, task.partition)) ?? 0n) < position,
    )
    if (isOutdated || isBehind) task.requestCommit()
  }
}
