// `actorlog processor`: the processors on any cluster, who runs them, what is blocked, and the state of a key.

import {
  describeWhole,
  knownKey,
  PROCESSORS,
  plainOf,
  type WholeProcessor,
} from '@actorlog/operations/programs'
import type { ProcessorFigures } from '@actorlog/stateful-system'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { storedText } from '../output/stored-state.ts'
import { withClient } from '../session.ts'
import {
  type Columns,
  type Listing,
  programCommand,
  showPrograms,
  timeCell,
} from './program-command.ts'

type Options = Record<string, unknown>

const FIGURES: Columns<ProcessorFigures> = {
  heads: ['LAG', 'BLOCKED-KEYS', 'WAITING', 'NEXT-TIMER'],
  cellsOf: (it) => [it.lag, it.blockedKeys, it.waiting, timeCell(it.nextTimerAt)],
}

const LISTING: Listing<WholeProcessor> = {
  type: PROCESSORS,
  ofProgram: {
    heads: [...FIGURES.heads, 'DEAD-LETTERS'],
    cellsOf: (it) => [...FIGURES.cellsOf(it), it.deadLetters],
  },
  ofPartition: FIGURES,
  describe: describeWhole,
  headOf,
}

export function processorCommand(io: Io): Command {
  const listing = withGlobals(command('list', 'list the processors')).action(
    (_own: Options, its: Command) => showPrograms(io, globalsOf(its.optsWithGlobals()), LISTING),
  )
  const describing = withGlobals(command('describe', "show a processor's partitions"))
    .argument('<processor>')
    .action((name: string, _own: Options, its: Command) =>
      showPrograms(io, globalsOf(its.optsWithGlobals()), LISTING, name),
    )
  const getting = withGlobals(command('get', "show a key's committed state and timers"))
    .argument('<processor>')
    .argument('<key>')
    .option('-p, --partition <partition>', 'read only this partition')
    .action((name: string, key: string, own: { readonly partition?: string }, its: Command) => {
      const partition = wholeNumber(own.partition, '--partition', { min: 0 })
      return get(io, globalsOf(its.optsWithGlobals()), { name, key, partition })
    })
  return programCommand(io, LISTING, 'processors', [listing, describing, getting])
}

function headOf({ name, inputs, lag, blockedKeys, deadLetters }: WholeProcessor): string {
  const head = [
    name,
    `inputs ${inputs.join() || '-'}`,
    `lag ${lag ?? '-'}`,
    `blocked keys ${blockedKeys ?? '-'}`,
    `dead letters ${deadLetters ?? '-'}`,
  ]
  return printable(head.join('  '))
}

async function get(
  io: Io,
  globals: Globals,
  wanted: { readonly name: string; readonly key: string; readonly partition: number | undefined },
): Promise<void> {
  const { name, key } = wanted
  const call = { timeout: globals.timeoutMs, partition: wanted.partition }
  const found = await withClient(io, globals, (client) => knownKey(client, name, key, call))
  const { partition, version, blocked } = found
  const heads = [
    `${name}/${key}  partition ${partition}  version ${version ?? '-'}`,
    blocked && `blocked: ${blocked}`,
  ]
  io.stdout.write(
    globals.json ? jsonLine(plainOf(found)) : storedText(heads, found, io.stdout.columns),
  )
}
