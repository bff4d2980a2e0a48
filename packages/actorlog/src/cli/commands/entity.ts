// `actorlog entity`: the kinds of entities on any cluster, who runs them, and the committed state of one entity.

import {
  describeEntityKind,
  type EntityDescription,
  type EntityKindDescription,
  listEntityKinds,
} from '@actorlog/streams'
import type { Command } from 'commander'
import { ownersOf, plainOf, timeText } from '../../library/operations/entity-values.ts'
import { knownEntity } from '../../library/operations/known-entity.ts'
import { ENTITIES, ofKnown } from '../../library/operations/program-types.ts'
import { jsonLine } from '../../library/text/json.ts'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { storedText } from '../output/stored-state.ts'
import { table } from '../output/table.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { withClient } from '../session.ts'
import { deleteCommand, idsCommand } from './entity-ids.ts'
import { deadLettersCommand, settleCommand } from './program-failures.ts'

type Options = Record<string, unknown>
type Figures = Omit<EntityKindDescription, 'name' | 'partitions'>

const FIGURES = ['ENTITIES', 'BACKLOG', 'WAITING', 'TIMERS', 'NEXT-TIMER', 'DEAD-LETTERS']

export function entityCommand(io: Io): Command {
  const entity = withGlobals(
    command(
      'entity',
      "the entities of 'actorlog/actors': list, ids, get, delete, dead-letters, retry, skip",
    ),
  )
  entity.action((options: Options) => list(io, globalsOf(options), undefined))
  const listing = withGlobals(command('list', 'list the kinds, or the partitions of one'))
    .argument('[entity-kind]')
    .action((kind: string | undefined, _own: Options, its: Command) =>
      list(io, globalsOf(its.optsWithGlobals()), kind),
    )
  const getting = withGlobals(command('get', "show an entity's committed state and timers"))
    .argument('<entity-kind>')
    .argument('<id>')
    .action((kind: string, id: string, _own: Options, its: Command) =>
      get(io, globalsOf(its.optsWithGlobals()), kind, id),
    )
  return entity
    .addCommand(listing)
    .addCommand(idsCommand(io))
    .addCommand(getting)
    .addCommand(deleteCommand(io))
    .addCommand(deadLettersCommand(io, ENTITIES))
    .addCommand(settleCommand(io, ENTITIES, 'retry'))
    .addCommand(settleCommand(io, ENTITIES, 'skip'))
}

async function list(io: Io, globals: Globals, kind: string | undefined): Promise<void> {
  await withPartialAnswer(io, globals, async (client, partial) => {
    const names =
      kind === undefined ? await listEntityKinds(client, { timeout: globals.timeoutMs }) : [kind]
    const kinds = await Promise.all(
      names.map((name) =>
        ofKnown(ENTITIES, client, name, describeEntityKind(client, name, partial.values())),
      ),
    )
    if (globals.json) io.stdout.write(kinds.map(jsonLine).join(''))
    else
      io.stdout.write((kind === undefined ? kindTable : partitionTable)(kinds, io.stdout.columns))
    if (!globals.json && !globals.quiet && kinds.some(({ deadLetters }) => deadLetters))
      io.stderr.write(
        'DEAD-LETTERS includes those that were retried or skipped; `actorlog entity dead-letters` lists the rest\n',
      )
  })
}

function kindTable(kinds: readonly EntityKindDescription[], columns: number | undefined): string {
  const rows = kinds.map((it) => [
    it.name,
    it.partitions.length,
    ownersOf(it) ?? '-',
    ...cellsOf(it),
  ])
  return table(['KIND', 'PARTITIONS', 'OWNERS', ...FIGURES], rows, columns)
}

function partitionTable(
  kinds: readonly EntityKindDescription[],
  columns: number | undefined,
): string {
  const rows = kinds
    .flatMap(({ partitions }) => partitions)
    .map((it) => [it.partition, ...cellsOf(it), it.owner?.host ?? '-', it.owner?.memberId ?? '-'])
  return table(['PARTITION', ...FIGURES, 'HOST', 'OWNER'], rows, columns)
}

function cellsOf(it: Figures): (string | number)[] {
  const next = typeof it.nextTimerAt === 'number' ? timeText(it.nextTimerAt) : null
  return [it.entities, it.backlog, it.waiting, it.timers, next, it.deadLetters].map(
    (cell) => cell ?? '-',
  )
}

async function get(io: Io, globals: Globals, kind: string, id: string): Promise<void> {
  const entity = await withClient(io, globals, (client) =>
    knownEntity(client, kind, id, { timeout: globals.timeoutMs }),
  )
  io.stdout.write(globals.json ? jsonLine(plainOf(entity)) : entityText(entity, io.stdout.columns))
}

function entityText(entity: EntityDescription, columns: number | undefined): string {
  const { name, id, partition, version, waiting, held } = entity
  const head = `${name}/${id}  partition ${partition}  version ${version ?? '-'}  waiting ${waiting}`
  return storedText([head, held && `held: ${held}`], entity, columns)
}
