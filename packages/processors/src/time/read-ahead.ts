// Before a record is processed, finds out where the task's inputs end, and reads its tables. Since that happens after
// the record was written, all that was committed before it is known. A backlog needs it once.
//
// While a table's filler is behind, the records that come meanwhile get reads of their own. Otherwise each would wait
// for the filler twice: with the records before it, and then for itself.
import type { Input, Task } from '@actorlog/stateful-engine/program'
import type { TableFillers } from './table-fillers.ts'

/** A read that is under way. */
interface Read {
  readonly beganAt: number
  readonly done: Promise<void>
  /** `listing` until it knows where the inputs end; `waiting` once a filler has held it up. */
  readonly progress: { state: 'listing' | 'reading' | 'waiting' }
}

/** The pause before a further read doubles with each one beyond `QUICK_READS`. */
const PAUSE_MS = 25
const QUICK_READS = 6
const READS_MAX = 32
/** A record waits at most by this share longer than `maxWait`, since its read begins that late. */
const LIMIT_SHARE = 1 / 8

/** Works beside the steps, and wakes the task. */
export class ReadAhead {
  readonly #task: Task
  readonly #tables: readonly TableFillers[]
  readonly #pauseMsMax: number
  /** The ends of the committed records. */
  readonly #ends = new Map<Input, bigint>()
  /** The records before these offsets were written before the last read that is done, and before the last of all. */
  readonly #covered = new Map<Input, number>()
  readonly #listed = new Map<Input, number>()
  /** The oldest first. */
  readonly #reads = new Set<Read>()
  /** When the last read began, and the time of its lookups. */
  #last = { at: 0, time: Number.NEGATIVE_INFINITY }
  #cancelNext: (() => void) | undefined

  constructor(task: Task, tables: readonly TableFillers[]) {
    this.#task = task
    this.#tables = tables
    // Without a wait, reads do not pile up.
    const limits = tables.map(({ table }) => table.settings.maxWaitMs).filter((ms) => ms > 0)
    this.#pauseMsMax = Math.max(PAUSE_MS, LIMIT_SHARE * Math.min(...limits))
  }

  endOf(input: Input): bigint {
    return this.#ends.get(input) ?? 0n
  }

  /** Whether a record can be processed, with lookups at `time`. If not, the task is woken when it may be. */
  covers(input: Input, offset: number, time: number): boolean {
    return offset < (this.#covered.get(input) ?? 0) ? this.coversTime(time) : this.#begin(time)
  }

  /** The same for lookups that belong to no record. */
  coversTime(time: number): boolean {
    for (const table of this.#tables) if (!table.covers(time)) return this.#begin(time)
    return true
  }

  /** Joins a read that is under way. */
  read(time: number): Promise<void> {
    const [oldest] = this.#reads
    return oldest?.done ?? this.#add(time)
  }

  #begin(time: number): false {
    if (this.#reads.size === 0) this.#add(time).catch((error) => this.#task.fail(error))
    return false
  }

  #add(time: number): Promise<void> {
    const at = this.#task.client.doors.clock.now()
    const previous = [...this.#reads].at(-1)?.done
    const waitedMs = previous === undefined ? 0 : at - this.#last.at
    this.#last = { at, time }
    const progress: Read['progress'] = { state: 'listing' }
    const done = this.#read(progress, time, previous, waitedMs).finally(() => {
      this.#reads.delete(read)
      this.#planNext()
      this.#task.wake()
    })
    const read: Read = { beganAt: at, done, progress }
    this.#reads.add(read)
    return done
  }

  #planNext(): void {
    const { client, signal } = this.#task
    const states = [...this.#reads].map(({ progress }) => progress.state)
    this.#cancelNext?.()
    if (!states.includes('waiting') || states.includes('listing')) return
    if (states.length >= READS_MAX || signal.aborted) return
    const doubled = PAUSE_MS * 2 ** Math.max(0, states.length - QUICK_READS)
    const [oldest] = this.#reads
    const waitedMs = this.#last.at - (oldest?.beganAt ?? 0)
    // Inputs that get nothing are asked ever less often too.
    const pauseMs = Math.min(Math.max(doubled, LIMIT_SHARE * waitedMs), this.#pauseMsMax)
    const afterMs = Math.max(0, this.#last.at + pauseMs - client.doors.clock.now())
    this.#cancelNext = client.doors.timer(afterMs, () => {
      this.#add(this.#last.time).catch((error) => this.#task.fail(error))
    })
  }

  async #read(
    progress: Read['progress'],
    time: number,
    previous: Promise<void> | undefined,
    waitedMs: number,
  ): Promise<void> {
    const prepare = async (table: TableFillers) => ({ table, prepared: await table.prepare() })
    const [ends, ...tables] = await Promise.all([this.#listEnds(), ...this.#tables.map(prepare)])
    const hasRecords = ends.some(
      ({ input, covered }) =>
        covered > Math.max(this.#listed.get(input) ?? 0, Number(input.position)),
    )
    if (previous !== undefined && !hasRecords) return
    for (const { input, covered } of ends) this.#listed.set(input, covered)
    const enter = (state: Read['progress']['state']): void => {
      progress.state = state
      this.#planNext()
    }
    enter('reading')
    const read = { time, hasRecords, waitedMs, previous, onWait: () => enter('waiting') }
    await Promise.all(tables.map(({ table, prepared }) => table.read(read, prepared)))
    for (const { input, end, covered } of ends) {
      this.#ends.set(input, end)
      this.#covered.set(input, covered)
    }
  }

  async #listEnds(): Promise<{ input: Input; end: bigint; covered: number }[]> {
    const { client, partition, signal } = this.#task
    const inputs = this.#task.inputs.filter(({ topic }) => partition < topic.partitions)
    // A deposed leader may name an end before a record that is here already.
    const fetched = inputs.map((input) => (input.peek()?.offset ?? -1n) + 1n)
    const places = inputs.map(({ topic }) => ({ topic: topic.name, partition }))
    const options = { isolation: 'read_committed', signal } as const
    const listed = await client.admin.listOffsets(places, 'latest', options)
    return inputs.map((input, index) => {
      const end = listed.find(({ topic }) => topic === input.topic.name)?.offset ?? 0n
      return { input, end, covered: Math.max(Number(end), Number(fetched[index] ?? 0n)) }
    })
  }
}
