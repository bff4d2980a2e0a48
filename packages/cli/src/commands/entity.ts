// `actorlog entity`: the kinds of entities on any cluster, who runs them, and the committed state of one entity.

import { ENTITIES, knownEntity, plainOf } from '@actorlog/operations/programs'
import {
  describeEntityKind,
  type EntityDescription,
  type EntityKindDescription,
} from '@actorlog/stateful-system'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { command, type Globals, globalsOf, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { storedText } from '../output/stored-state.ts'
import { withClient } from '../session.ts'
import { deleteCommand, idsCommand } from './entity-ids.ts'
import {
  type Columns,
  type Listing,
  programCommand,
  showPrograms,
  timeCell,
} from './program-command.ts'

type Options = Record<string, unknown>

const FIGURES: Columns<Omit<EntityKindDescription, 'name' | 'partitions'>> = {
  heads: ['ENTITIES', 'BACKLOG', 'WAITING', 'TIMERS', 'NEXT-TIMER', 'DEAD-LETTERS'],
  cellsOf: (it) => [
    it.entities,
    it.backlog,
    it.waiting,
    it.timers,
    timeCell(it.nextTimerAt),
    it.deadLetters,
  ],
}

const KINDS: Listing<EntityKindDescription> = {
  type: ENTITIES,
  ofProgram: FIGURES,
  ofPartition: FIGURES,
  describe: (client, name, partial) => describeEntityKind(client, name, partial.values()),
  noteOf: (kinds) =>
    kinds.some(({ deadLetters }) => deadLetters)
      ? 'DEAD-LETTERS includes those that were retried or skipped; `actorlog entity dead-letters` lists the rest'
      : undefined,
}

export function entityCommand(io: Io): Command {
  const listing = withGlobals(command('list', 'list the kinds, or the partitions of one'))
    .argument('[entity-kind]')
    .action((kind: string | undefined, _own: Options, its: Command) =>
      showPrograms(io, globalsOf(its.optsWithGlobals()), KINDS, kind),
    )
  const getting = withGlobals(command('get', "show an entity's committed state and timers"))
    .argument('<entity-kind>')
    .argument('<id>')
    .action((kind: string, id: string, _own: Options, its: Command) =>
      get(io, globalsOf(its.optsWithGlobals()), kind, id),
    )
  return programCommand(io, KINDS, 'entities', [
    listing,
    idsCommand(io),
    getting,
    deleteCommand(io),
  ])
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
