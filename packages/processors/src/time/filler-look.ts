// One look at a table's ends and at how far its fillers have come. While they have nothing to do, it needs no round
// trip and, with the same leaders, no request beyond those for the table.
//
// The order makes it safe: the fillers' offsets are read first, and then all ends are listed together. A processor
// whose offsets have reached its inputs' ends had written its outputs before any of those ends was listed.
import { isDeepStrictEqual } from 'node:util'
import type { TopicPartition } from '@actorlog/client'
import { findTopic, partitionsOf } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import {
  type InputEnd,
  type UpstreamGroup,
  unreached,
  warnIfRefused,
} from '../groups/upstream-group.ts'
import { sourceName } from '../records/watermark.ts'
import type { KnownProcessor } from '../settings.ts'
import type { TableEnds } from '../tables/table-log.ts'

/** A filler, or a processor before one, with its offsets. */
export interface Stage extends KnownProcessor {
  readonly group: UpstreamGroup
}

/** What a look leaves to the next one. */
export interface LookMemory {
  /** The partitions of the processors' inputs. */
  readonly places: readonly TopicPartition[] | undefined
  /** By processor and source: an end that it has caught up with, though markers keep its offset before that end. */
  readonly reached: ReadonlyMap<string, bigint>
}

/** Is used once, beginning with `list`. */
export class FillerLook {
  readonly #task: Task
  readonly #stages: readonly Stage[]
  readonly #before: LookMemory
  #places: readonly TopicPartition[] = []
  #ends: readonly InputEnd[] = []

  /** `before` must be older than the groups of the stages. */
  constructor(task: Task, stages: readonly Stage[], before: LookMemory) {
    this.#task = task
    this.#stages = stages
    this.#before = before
  }

  /**
   * Gives the table's ends with its open transactions, since a group may show a commit before the table does. `owner`
   * is who asks.
   */
  async list(table: readonly TopicPartition[], owner: string): Promise<TableEnds> {
    const { client, signal } = this.#task
    const topic = table[0]?.topic
    const listAt = (inputs: readonly TopicPartition[]): Promise<InputEnd[]> => {
      const places = [...table, ...inputs.filter((it) => it.topic !== topic)]
      return client.admin.listOffsets(places, 'latest', { confirmLeaders: true, signal })
    }
    // The inputs seldom change, and each moment that the ends are listed later adds records to wait for.
    const known = this.#before.places
    const early = known && listAt(known)
    // If the answer is used, the error is thrown below.
    early?.catch(() => {})
    this.#places = await this.#findInputs(owner)
    const isSame = early !== undefined && isDeepStrictEqual(known, this.#places)
    this.#ends = await (isSame ? early : listAt(this.#places))
    const offsets: bigint[] = []
    for (const end of this.#ends) if (end.topic === topic) offsets[end.partition] = end.offset ?? 0n
    return { offsets, isolation: 'read_uncommitted' }
  }

  /** The ends of a processor's inputs; undefined if the look has not covered that processor. */
  endsOf(name: string): InputEnd[] | undefined {
    const inputs = this.#stages.filter((it) => it.name === name).flatMap(inputsOf)
    return inputs.length === 0 ? undefined : this.#ends.filter((it) => inputs.includes(it.topic))
  }

  /** The group of a processor that had nothing left to do; else undefined. */
  idleGroupOf(name: string): UpstreamGroup | undefined {
    const group = this.#stages.find((it) => it.name === name)?.group
    const isReached = (end: InputEnd): boolean =>
      this.#before.reached.get(keyOf(name, end)) === end.offset
    return group && unreached(group, this.endsOf(name) ?? []).every(isReached) ? group : undefined
  }

  /** `haveCaughtUp`: all the processors have since reached the ends of this look. */
  memory(haveCaughtUp: boolean): LookMemory {
    const entries = this.#stages.flatMap(({ name }) =>
      (this.endsOf(name) ?? []).map((end) => [keyOf(name, end), end.offset ?? 0n] as const),
    )
    return { places: this.#places, reached: haveCaughtUp ? new Map(entries) : this.#before.reached }
  }

  /** Leaves out an input that is gone, or may not be described. */
  async #findInputs(owner: string): Promise<TopicPartition[]> {
    const { client } = this.#task
    const readers = new Map(
      this.#stages.flatMap((stage) => inputsOf(stage).map((input) => [input, stage.name] as const)),
    )
    const found = [...readers].map(([input, name]) =>
      findTopic(client, input).catch((error: unknown) =>
        warnIfRefused(client, name, { owner }, error),
      ),
    )
    return (await Promise.all(found)).flatMap((topic) => (topic ? partitionsOf(topic) : []))
  }
}

function inputsOf({ inputs, group }: Stage): string[] {
  return [...inputs, ...group.inputs]
}

function keyOf(name: string, { topic, partition }: InputEnd): string {
  return `${name} ${sourceName(topic, partition)}`
}
