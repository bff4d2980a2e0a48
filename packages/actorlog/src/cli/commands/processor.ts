// `actorlog processor`: the processors on any cluster, who runs them, what is blocked, and the state of a key.

import type { ProcessorFigures } from '@actorlog/streams'
import type { Command } from 'commander'
import { ownersOf, plainOf, timeText } from '../../library/operations/entity-values.ts'
import { knownKey } from '../../library/operations/known-entity.ts'
import { describeWhole, type WholeProcessor } from '../../library/operations/processor-figures.ts'
import { ofKnown, PROCESSORS } from '../../library/operations/program-types.ts'
import { jsonLine } from '../../library/text/json.ts'
import { printable } from '../../library/text/printable.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { storedText } from '../output/stored-state.ts'
import { table } from '../output/table.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { withClient } from '../session.ts'
import { deadLettersCommand, settleCommand } from './program-failures.ts'

type Options = Record<string, unknown>

const FIGURES = ['LAG', 'BLOCKED-KEYS', 'WAITING', 'NEXT-TIMER']

export function processorCommand(io: Io): Command {
  const processor = withGlobals(
    command(
      'processor',
      "the processors of 'actorlog/actors': list, describe, get, dead-letters, retry, skip",
    ),
  )
  processor.action((options: Options) => show(io, globalsOf(options), undefined))
  const listing = withGlobals(command('list', 'list the processors')).action(
    (_own: Options, its: Command) => show(io, globalsOf(its.optsWithGlobals()), undefined),
  )
  const describing = withGlobals(command('describe', "show a processor's partitions"))
    .argument('<processor>')
    .action((name: string, _own: Options, its: Command) =>
      show(io, globalsOf(its.optsWithGlobals()), name),
    )
  const getting = withGlobals(command('get', "show a key's committed state and timers"))
    .argument('<processor>')
    .argument('<key>')
    .option('-p, --partition <partition>', 'read only this partition')
    .action((name: string, key: string, own: { readonly partition?: string }, its: Command) => {
      const partition = wholeNumber(own.partition, '--partition', { min: 0 })
      return get(io, globalsOf(its.optsWithGlobals()), { name, key, partition })
    })
  return processor
    .addCommand(listing)
    .addCommand(describing)
    .addCommand(getting)
    .addCommand(deadLettersCommand(io, PROCESSORS))
    .addCommand(settleCommand(io, PROCESSORS, 'retry'))
    .addCommand(settleCommand(io, PROCESSORS, 'skip'))
}

async function show(io: Io, globals: Globals, only: string | undefined): Promise<void> {
  await withPartialAnswer(io, globals, async (client, partial) => {
    const names = only === undefined ? await PROCESSORS.names(client, partial.items()) : [only]
    const all = await Promise.all(
      names.map((name) => ofKnown(PROCESSORS, client, name, describeWhole(client, name, partial))),
    )
    const { columns } = io.stdout
    if (globals.json) io.stdout.write(all.map(jsonLine).join(''))
    else if (only === undefined) io.stdout.write(listTable(all, columns))
    else io.stdout.write(all.map((it) => descriptionText(it, columns)).join(''))
  })
}

function listTable(all: readonly WholeProcessor[], columns: number | undefined): string {
  const rows = all.map((it) => [
    it.name,
    it.partitions.length,
    ownersOf(it) ?? '-',
    ...cellsOf(it),
    it.deadLetters ?? '-',
  ])
  return table(['PROCESSOR', 'PARTITIONS', 'OWNERS', ...FIGURES, 'DEAD-LETTERS'], rows, columns)
}

function descriptionText(processor: WholeProcessor, columns: number | undefined): string {
  const { name, inputs, lag, blockedKeys, deadLetters, partitions } = processor
  const head = [
    name,
    `inputs ${inputs.join() || '-'}`,
    `lag ${lag ?? '-'}`,
    `blocked keys ${blockedKeys ?? '-'}`,
    `dead letters ${deadLetters ?? '-'}`,
  ]
  const rows = partitions.map((it) => [
    it.partition,
    ...cellsOf(it),
    it.owner?.host ?? '-',
    it.owner?.memberId ?? '-',
  ])
  const heads = ['PARTITION', ...FIGURES, 'HOST', 'OWNER']
  return `${printable(head.join('  '))}\n\n${table(heads, rows, columns)}`
}

function cellsOf(it: ProcessorFigures): (string | number)[] {
  const next = typeof it.nextTimerAt === 'number' ? timeText(it.nextTimerAt) : null
  return [it.lag, it.blockedKeys, it.waiting, next].map((cell) => cell ?? '-')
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
