// Performs an action on several items and reports each outcome, in a table or as a line of JSON. If some of them fail,
// the exit code is "partly"; a single item's failure is reported like any other error.

import { ActorlogError } from '@actorlog/client'
import { jsonLine } from '@actorlog/user-io/text'
import { exitCodeOf } from '../exit-code-of.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from './table.ts'

/** The items, and their column heading in the output. */
export interface Named {
  readonly head: string
  readonly names: readonly string[]
}

/** Acts on each name in turn; `act` resolves to its outcome. */
export async function eachOf(
  io: Io,
  exit: (code: number) => void,
  globals: Globals,
  { head, names }: Named,
  act: (name: string) => Promise<string>,
): Promise<void> {
  const outcomes: Outcome[] = []
  for (const name of names) {
    try {
      outcomes.push({ name, status: await act(name) })
    } catch (error) {
      if (names.length === 1) throw error
      if (isCut(error)) {
        const rest = names.slice(outcomes.length).map((each, at) => {
          return { name: each, status: at === 0 ? 'UNKNOWN' : 'NOT ATTEMPTED' }
        })
        printOutcomes(io, exit, globals, { head, outcomes: [...outcomes, ...rest] })
        throw error
      }
      outcomes.push({ name, error })
    }
  }
  printOutcomes(io, exit, globals, { head, outcomes })
}

/** As `eachOf`, but acts on all at once: for items on different brokers, of which one may be unavailable. */
export async function allOf(
  io: Io,
  exit: (code: number) => void,
  globals: Globals,
  { head, names }: Named,
  act: (name: string) => Promise<string>,
): Promise<void> {
  let cut: unknown
  const outcomes = await Promise.all(
    names.map(async (name): Promise<Outcome> => {
      try {
        return { name, status: await act(name) }
      } catch (error) {
        if (names.length === 1) throw error
        if (!isCut(error)) return { name, error }
        cut = error
        return { name, status: 'UNKNOWN' }
      }
    }),
  )
  printOutcomes(io, exit, globals, { head, outcomes })
  if (cut !== undefined) throw cut
}

/** Whether Ctrl-C or --timeout has closed the client. */
function isCut(error: unknown): boolean {
  return error instanceof ActorlogError && error.code === 'CLOSED'
}

/** The outcome for one item. */
export interface Outcome {
  readonly name: string
  readonly status?: string
  readonly error?: unknown
}

/** Reports outcomes that became known together. */
export function printOutcomes(
  io: Io,
  exit: (code: number) => void,
  globals: Globals,
  { head, outcomes }: { readonly head: string; readonly outcomes: readonly Outcome[] },
): void {
  const rows = outcomes.map(({ name, status, error }) => [name, status ?? reason(error)])
  if (globals.json)
    for (const [name, status] of rows) io.stdout.write(jsonLine({ [head]: name, status }))
  else io.stdout.write(table([head.toUpperCase(), 'STATUS'], rows as string[][], io.stdout.columns))
  const failures = outcomes.filter(({ error }) => error !== undefined)
  if (failures.length === 0) return
  exit(failures.length < outcomes.length ? exitCodes.partly : exitCodeOf(failures[0]?.error))
}

function reason(error: unknown): string {
  return error instanceof ActorlogError ? `${error.code}: ${error.message}` : String(error)
}
