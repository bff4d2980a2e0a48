// One cell of the table: what its process is told, and what it answers.
import type { Client, Meter, Setting, Stage } from './load.ts'

/** The argument of `cell-child.ts`. */
export interface CellOrder {
  readonly checkout: string
  readonly load: string
  readonly setting: Setting
  readonly meter: Meter
  /** A round that takes longer is given up. */
  readonly limitMs: number
  /** It is removed afterwards. */
  readonly folder: string
}

/** What was measured. */
export interface CellResult {
  /** Of the best round; left out if the load has failed. */
  readonly ms?: number
  /** The share of the work that was done, if the round was given up. */
  readonly share?: number
  readonly error?: string
  /** The different warnings of the process. */
  readonly warnings: readonly string[]
}

/** A cluster that lasts as long as its process. */
export interface RunningCluster extends Pick<Stage, 'observer' | 'rounds' | 'victim'> {
  connect(): Promise<Client>
  /** Reads the cell's meter. */
  nowMs(): number
}

export type StartCluster = (
  order: CellOrder,
  properties: Readonly<Record<string, number>>,
) => Promise<RunningCluster>
