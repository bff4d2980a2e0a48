// The loads of the processor benchmarks, as both sides of a comparison know them.

export const LOADS = ['by-key', 'by-new-key', 'map', 'lookup', 'join', 'not-ascii', 'json'] as const
export type Load = (typeof LOADS)[number]

export const PARTITIONS = 4
export const WINDOW_MS = 60_000
export const JOIN_MS = 10_000

/** One run of a load, as a new application. */
export interface Job {
  readonly load: Load
  readonly name: string
  /** Begins the names of the inputs: `-input` and `-table`, `-left` and `-right`, `-not-ascii`, or `-json`. */
  readonly inputs: string
  readonly output: string
}

/** A process that runs one job at a time. */
export interface Application {
  readonly pid: number
  start(job: Job): Promise<unknown>
  stop(): Promise<unknown>
}

/** The loads that a list with commas names. */
export function loadsIn(list: string): Load[] {
  return list.split(',').map((wanted) => {
    const load = LOADS.find((each) => each === wanted)
    if (load === undefined) throw new Error(`the loads are ${LOADS.join(', ')}, not ${wanted}`)
    return load
  })
}
