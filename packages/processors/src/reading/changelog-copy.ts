// A copy of one partition of a processor's changelog, by record key, so that a further `get` reads only the tail.
import type { Client, TopicPartition } from '@actorlog/client'
import { PROGRESS, readChangelog } from '@actorlog/stateful-engine/engine'
import type { Stored } from '@actorlog/stateful-engine/program'
import { parseSlot, type Windowing } from '../records/windows.ts'
import { checkLayout, layoutOf, type Progress } from '../time/progress.ts'

/** Which partition, and how much of it to keep. */
export interface CopyOptions extends TopicPartition {
  readonly windowing: Windowing | undefined
  readonly sizeBytesMax: number
}

/** By record key, then by id. */
type States = Map<string | null, Map<string, Stored>>

/** The records before `offset`; `open` are those after the last progress. */
interface Kept {
  readonly states: States
  readonly sizeBytes: number
  readonly offset: bigint
  readonly open: [string, Stored | null][]
  readonly readAt: number
}

/** A read for all keys that were asked for while the one before ran. */
interface Read {
  readonly keys: Set<string | null>
  readonly states: Promise<States>
}

/** About what V8 needs for a state, beside its text. */
const ENTRY_BYTES = 300
/** More than a transaction has: compaction has removed the progress records among them. */
const OPEN_CHANGES_MAX = 100_000
/** After a longer time, compaction may have removed deletions that the copy lacks. */
const AGE_MS_MAX = 600_000

/** A partition that is too large is read whole for each call. */
export class ChangelogCopy {
  readonly #client: Client
  readonly #options: CopyOptions
  #kept: Kept | undefined
  #last: Promise<unknown> = Promise.resolve()
  #waiting: Read | undefined

  constructor(client: Client, options: CopyOptions) {
    this.#client = client
    this.#options = options
  }

  /** By id. It is read after this call. */
  async statesOf(key: string | null): Promise<ReadonlyMap<string, Stored>> {
    if (this.#waiting === undefined) {
      const keys = new Set<string | null>()
      const states = this.#last.then(() => this.#read(keys))
      // Its own callers get the error.
      this.#last = states.catch(() => {})
      this.#waiting = { keys, states }
    }
    this.#waiting.keys.add(key)
    return (await this.#waiting.states).get(key) ?? new Map()
  }

  async #read(keys: ReadonlySet<string | null>): Promise<States> {
    const { topic, partition, windowing, sizeBytesMax } = this.#options
    const readAt = this.#client.doors.clock.now()
    const kept = this.#kept && readAt - this.#kept.readAt < AGE_MS_MAX ? this.#kept : undefined
    this.#waiting = undefined
    this.#kept = undefined
    const states: States = kept?.states ?? new Map()
    let sizeBytes = kept?.sizeBytes ?? 0
    let isWhole = true
    let progress: Stored | null = null
    // The log may end in the middle of a transaction, whose last record is the progress.
    let open = kept?.open ?? []
    const apply = (id: string, stored: Stored | null): void => {
      const { key } = parseSlot(undefined, id)
      if (!isWhole && !keys.has(key)) return
      const slots = states.get(key) ?? new Map<string, Stored>()
      sizeBytes += sizeOf(id, stored) - sizeOf(id, slots.get(id))
      if (stored === null) slots.delete(id)
      else slots.set(id, stored)
      if (slots.size === 0) states.delete(key)
      else states.set(key, slots)
      isWhole &&= sizeBytes <= sizeBytesMax
    }
    const from = kept?.offset ?? 0n
    const offset = await readChangelog(this.#client, { topic, partition }, from, (id, stored) => {
      if (id === PROGRESS) progress = stored
      else if (open.push([id, stored]) < OPEN_CHANGES_MAX) return
      for (const change of open) apply(...change)
      open = []
    })
    if (progress !== null) checkWindows(progress, windowing)
    if (isWhole) this.#kept = { states, sizeBytes, offset, open, readAt }
    return new Map([...keys].map((key) => [key, new Map(states.get(key))]))
  }
}

/** Throws if the stored progress has other windows than today's definition. */
export function checkWindows({ value }: Stored, windowing: Windowing | undefined): void {
  const progress: Progress = JSON.parse(value)
  checkLayout(progress, layoutOf(windowing, progress.keyPartitions))
}

function sizeOf(id: string, stored: Stored | null | undefined): number {
  return stored ? ENTRY_BYTES + id.length + stored.value.length : 0
}
