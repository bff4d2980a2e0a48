// Before a record is processed, finds out where the task's inputs end, and reads its tables. Since that happens after
// the record was written, all that was committed before it is known. A backlog needs it once.
import type { Input, Task } from '../../engine/program/program.ts'
import type { TableFillers } from './table-fillers.ts'

/** Works beside the steps, and wakes the task. */
export class ReadAhead {
  readonly #task: Task
  readonly #tables: readonly TableFillers[]
  /** The ends of the committed records. */
  readonly #ends = new Map<Input, bigint>()
  /** The records before these offsets were written before the last read. */
  readonly #covered = new Map<Input, number>()
  #reading: Promise<void> | undefined

  constructor(task: Task, tables: readonly TableFillers[]) {
    this.#task = task
    this.#tables = tables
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
    for (const table of this.#tables) if (time >= table.completeBefore) return this.#begin(time)
    return true
  }

  /** Joins a read that is under way. */
  read(time: number): Promise<void> {
    this.#reading ??= this.#read(time).finally(() => {
      this.#reading = undefined
      this.#task.wake()
    })
    return this.#reading
  }

  #begin(time: number): false {
    if (this.#reading === undefined) this.read(time).catch((error) => this.#task.fail(error))
    return false
  }

  async #read(time: number): Promise<void> {
    const { client, partition, signal } = this.#task
    const inputs = this.#task.inputs.filter(({ topic }) => partition < topic.partitions)
    // A deposed leader may name an end before a record that is here already.
    const fetched = inputs.map((input) => (input.peek()?.offset ?? -1n) + 1n)
    const places = inputs.map(({ topic }) => ({ topic: topic.name, partition }))
    const options = { isolation: 'read_committed', signal } as const
    const listed = await client.admin.listOffsets(places, 'latest', options)
    const ends = inputs.map((input, index) => {
      const end = listed.find(({ topic }) => topic === input.topic.name)?.offset ?? 0n
      return { input, end, covered: Math.max(Number(end), Number(fetched[index] ?? 0n)) }
    })
    const hasRecords = ends.some(
      ({ input, covered }) =>
        covered > Math.max(this.#covered.get(input) ?? 0, Number(input.position)),
    )
    await Promise.all(this.#tables.map((table) => table.read(time, hasRecords)))
    for (const { input, end, covered } of ends) {
      this.#ends.set(input, end)
      this.#covered.set(input, covered)
    }
  }
}
