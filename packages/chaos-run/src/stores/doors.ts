// What the stores of a run need from its world, real or simulated: queries, the user's commands, and receivers.

import type { ServicePlan, TotalPlan } from '@actorlog/chaos/plan'
import type { Cells, DatabaseAddress, Row, Step } from '../index.ts'

/** A text for the shell, or a program with its arguments. */
export type CommandLine = TotalPlan['command']

/** The rows of a `select`. */
export type Query = (sql: string) => Promise<readonly Cells[]>

/** A database of a run. */
export interface GivenDatabase {
  readonly name: string
  readonly address: DatabaseAddress
  /** The proxy to add to the scenario's services. */
  readonly service?: ServicePlan
  /** The name of the service that is its proxy. */
  readonly proxy?: string
  /** Why a server has no proxy, as a clause. */
  readonly whyNoProxy?: string
}

/** A database that is only read. */
export interface DatabaseDoor {
  readonly address: DatabaseAddress
  /** Its variable, by which a query chooses among several databases. */
  readonly name: string
  /** Runs `work` when earlier work is done. Its queries see what was committed before. */
  read<Result>(work: (query: Query) => Promise<Result>): Promise<Result>
  /** Ms on the clock by which its queries take time. */
  now(): number
}

/** The world around the databases of a run. */
export interface DatabaseDoors {
  open(database: GivenDatabase): DatabaseDoor
  /** Ms since the start of the run. */
  now(): number
  /** One argument of a command that is meant to be pasted into a shell. */
  shellWord(word: string): string
}

/** A running receiver. */
export interface Receiver {
  readonly url: string
  /** The calls so far; a text if they are not all known. */
  read(): readonly Row[] | string
  /** The calls that were refused, since an earlier one had their key and another body. */
  readonly reused: readonly Step[]
}

/** The world around the stores that are no queries. A text in the place of a result says why that is unknown. */
export interface StoreDoors {
  /** Ms since the start of the run. */
  now(): number
  /** Stands in for the API whose URL is in this variable. */
  startReceiver(variable: string): Promise<Receiver>
  /** The ids that the command of the named store prints. */
  printedIds(name: string, command: CommandLine): Promise<readonly string[] | string>
  printedTotal(command: CommandLine): Promise<number | string>
  /** A random whole number from 0 to below `count`. */
  randomBelow(count: number): number
}

/** The message of anything thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
