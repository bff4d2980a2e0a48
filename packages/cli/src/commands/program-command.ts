// What `actorlog entity` and `actorlog processor` have in common: their subcommands for failures, and their listing.

import type { Client } from '@actorlog/client'
import type { PartialAnswer } from '@actorlog/operations'
import { ofKnown, ownersOf, type ProgramType, timeText } from '@actorlog/operations/programs'
import type { PartitionOwner } from '@actorlog/stateful-system'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { deadLettersCommand, settleCommand } from './program-failures.ts'

interface Partition {
  readonly partition: number
  readonly owner: PartitionOwner
}

interface Described {
  readonly name: string
  readonly partitions: readonly Partition[]
}

/** The columns of a table that differ between the types. An unknown figure is null or undefined. */
export interface Columns<Row> {
  readonly heads: readonly string[]
  cellsOf(row: Row): (string | number | null | undefined)[]
}

/** How the programs of a type are read and printed. */
export interface Listing<Program extends Described> {
  readonly type: ProgramType
  readonly ofProgram: Columns<Program>
  readonly ofPartition: Columns<Program['partitions'][number]>
  describe(client: Client, name: string, partial: PartialAnswer): Promise<Program>
  /** The text above the partitions of one program. */
  headOf?(program: Program): string
  /** A line for stderr that explains these programs' figures. */
  noteOf?(programs: readonly Program[]): string | undefined
}

/** Without a subcommand, it lists the programs. `own` are the subcommands that come before those for failures. */
export function programCommand<Program extends Described>(
  io: Io,
  listing: Listing<Program>,
  subject: string,
  own: readonly Command[],
): Command {
  const { type } = listing
  const all = [
    ...own,
    deadLettersCommand(io, type),
    settleCommand(io, type, 'retry'),
    settleCommand(io, type, 'skip'),
  ]
  const summary = `the ${subject} of 'actorlog/actors': ${all.map((it) => it.name()).join(', ')}`
  const root = withGlobals(command(type.command, summary))
  root.action((options: Record<string, unknown>) => showPrograms(io, globalsOf(options), listing))
  for (const each of all) root.addCommand(each)
  return root
}

/** Prints all programs, or the partitions of the `only` one. */
export async function showPrograms<Program extends Described>(
  io: Io,
  globals: Globals,
  listing: Listing<Program>,
  only?: string,
): Promise<void> {
  const { type, describe } = listing
  await withPartialAnswer(io, globals, async (client, partial) => {
    const names = only === undefined ? await type.names(client, partial.items()) : [only]
    const all = await Promise.all(
      names.map((name) => ofKnown(type, client, name, describe(client, name, partial))),
    )
    const { columns } = io.stdout
    if (globals.json) io.stdout.write(all.map(jsonLine).join(''))
    else if (only === undefined) io.stdout.write(programTable(listing, all, columns))
    else io.stdout.write(all.map((it) => partitionText(listing, it, columns)).join(''))
    const note = listing.noteOf?.(all)
    if (note !== undefined && !globals.json && !globals.quiet) io.stderr.write(`${note}\n`)
  })
}

/** For the column NEXT-TIMER. */
export function timeCell(at: number | null | undefined): string | undefined {
  return typeof at === 'number' ? timeText(at) : undefined
}

function programTable<Program extends Described>(
  { type, ofProgram }: Listing<Program>,
  programs: readonly Program[],
  columns: number | undefined,
): string {
  const heads = [type.fields.name.toUpperCase(), 'PARTITIONS', 'OWNERS', ...ofProgram.heads]
  const rows = programs.map((it) =>
    [it.name, it.partitions.length, ownersOf(it), ...ofProgram.cellsOf(it)].map(orDash),
  )
  return table(heads, rows, columns)
}

function partitionText<Program extends Described>(
  { ofPartition, headOf }: Listing<Program>,
  program: Program,
  columns: number | undefined,
): string {
  const rows = program.partitions.map((it) =>
    [it.partition, ...ofPartition.cellsOf(it), it.owner?.host, it.owner?.memberId].map(orDash),
  )
  const text = table(['PARTITION', ...ofPartition.heads, 'HOST', 'OWNER'], rows, columns)
  return headOf === undefined ? text : `${headOf(program)}\n\n${text}`
}

function orDash(cell: string | number | null | undefined): string | number {
  return cell ?? '-'
}
