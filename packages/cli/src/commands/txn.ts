// `actorlog txn`: the transactions of a cluster, and ways to end one.

import type { Admin, TransactionDescription } from '@actorlog/client'
import { partitionName } from '@actorlog/operations'
import { jsonLine, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import {
  command,
  type Globals,
  globalsOf,
  milliseconds,
  repeated,
  wholeNumber,
  withGlobals,
} from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { withClient } from '../session.ts'

type Options = Record<string, unknown>

interface ListOptions {
  readonly state?: readonly string[]
  readonly olderThan?: string
  readonly match?: string
}

interface PlaceOptions {
  readonly topic?: string
  readonly partition?: string
  readonly startOffset?: string
  readonly force?: boolean
}

export function txnCommand(io: Io): Command {
  const txn = withGlobals(command('txn', 'transactions: list, describe, abort, commit'))
  txn.action((options: Options) => list(io, globalsOf(options), {}))
  const listing = withGlobals(command('list', 'list transactional ids'))
    .option('--state <state>', 'only in this state, such as Ongoing (repeatable)', repeated, [])
    .option('--older-than <duration>', 'only if the last transaction began longer ago')
    .option('--match <pattern>', 'only ids that this regular expression matches as a whole')
    .action((own: ListOptions, its: Command) => list(io, globalsOf(its.optsWithGlobals()), own))
  const describing = withGlobals(command('describe', 'show state, producer and partitions'))
    .argument('<transactional-id...>')
    .action((ids: string[], _own: Options, its: Command) =>
      describe(io, globalsOf(its.optsWithGlobals()), ids),
    )
  const aborting = withGlobals(
    command('abort', 'abort an open transaction, and fence its producer', 'deletes'),
  )
    .argument('[transactional-id]')
    .option('-t, --topic <topic>', 'instead of an id: a transaction that hangs in one partition')
    .option('-p, --partition <partition>', 'with --topic')
    .option('--start-offset <offset>', 'with --topic: the first offset of the transaction')
    .option('--force', 'with --topic: even if the transaction may be live')
    .action((id: string | undefined, own: PlaceOptions, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      if (id === undefined) return endInPartition(io, globals, own, 'abort')
      if ((own.topic ?? own.partition ?? own.startOffset ?? own.force) !== undefined)
        throw abortUsage()
      return withClient(io, globals, ({ admin }) => abortById(io, globals, admin, id))
    })
  const committing = withGlobals(
    command('commit', 'commit a transaction that hangs in one partition', 'deletes'),
  )
    .option('-t, --topic <topic>', 'the topic in which it hangs')
    .option('-p, --partition <partition>', 'the partition in which it hangs')
    .option('--start-offset <offset>', 'the first offset of the transaction')
    .option('--force', 'even if the transaction may be live')
    .action((own: PlaceOptions, its: Command) =>
      endInPartition(io, globalsOf(its.optsWithGlobals()), own, 'commit'),
    )
  return txn.addCommand(listing).addCommand(describing).addCommand(aborting).addCommand(committing)
}

async function list(
  io: Io,
  globals: Globals,
  { state = [], match, ...own }: ListOptions,
): Promise<void> {
  const olderThan = milliseconds(own.olderThan, '--older-than')
  await withPartialAnswer(io, globals, async ({ admin }, partial) => {
    const listed = await admin.listTransactions({
      ...partial.items(),
      states: state,
      ...(olderThan === undefined ? {} : { olderThan }),
      ...(match === undefined ? {} : { pattern: match }),
    })
    const rows = listed.map((it) => [it.transactionalId, it.state, it.producerId, it.coordinator])
    const heads = ['TRANSACTIONAL-ID', 'STATE', 'PRODUCER-ID', 'COORDINATOR']
    io.stdout.write(
      globals.json
        ? listed.map((it) => jsonLine(it)).join('')
        : table(heads, rows, io.stdout.columns),
    )
  })
}

async function describe(io: Io, globals: Globals, ids: readonly string[]): Promise<void> {
  const described = await withClient(io, globals, ({ admin }) =>
    admin.describeTransactions(ids, { timeout: globals.timeoutMs }),
  )
  io.stdout.write(
    globals.json ? described.map((it) => jsonLine(it)).join('') : described.map(text).join('\n'),
  )
}

function text(transaction: TransactionDescription): string {
  const { transactionalId, state, producerId, producerEpoch, startedAt, partitions } = transaction
  return [
    `${printable(transactionalId)}  ${state}`,
    `  producer     ${producerId}, epoch ${producerEpoch}`,
    `  coordinator  ${transaction.coordinator}`,
    `  started      ${startedAt?.toISOString() ?? '-'}`,
    `  timeout      ${transaction.timeoutMs} ms`,
    `  partitions   ${partitions.map(partitionName).join(' ') || '-'}\n`,
  ].join('\n')
}

async function abortById(
  io: Io,
  globals: Globals,
  admin: Admin,
  transactionalId: string,
): Promise<void> {
  const options = { timeout: globals.timeoutMs }
  const [found] = await admin.describeTransactions([transactionalId], options)
  // A producer between two transactions has done nothing to be fenced for.
  const fenced = found?.state === 'Ongoing'
  if (fenced) await admin.abortTransaction(transactionalId, options)
  const said = fenced
    ? 'its producer is fenced, and has no open transaction'
    : `no open transaction (${found?.state})`
  tell(io, globals, { transactionalId, fenced }, `${printable(transactionalId)}: ${said}`)
}

async function endInPartition(
  io: Io,
  globals: Globals,
  own: PlaceOptions,
  verb: 'abort' | 'commit',
): Promise<void> {
  const { topic } = own
  const partition = wholeNumber(own.partition, '--partition', { min: 0 })
  const start = wholeNumber(own.startOffset, '--start-offset', { min: 0 })
  if (topic === undefined || partition === undefined || start === undefined)
    throw verb === 'abort' ? abortUsage() : commitUsage()
  const at = { topic, partition, startOffset: BigInt(start) }
  await withClient(io, globals, ({ admin }) =>
    admin[`${verb}Transaction`](at, { timeout: globals.timeoutMs, force: own.force === true }),
  )
  tell(
    io,
    globals,
    at,
    `${partitionName(at)}: ${verb === 'abort' ? 'aborted' : 'committed'} the transaction that starts at offset ${start}`,
  )
}

function tell(io: Io, globals: Globals, result: object, sentence: string): void {
  if (!globals.quiet) io.stdout.write(globals.json ? jsonLine(result) : `${sentence}\n`)
}

function abortUsage(): Error {
  return usageError(
    'txn abort takes a transactional id, or all of --topic, --partition and --start-offset',
    'actorlog txn list --state Ongoing',
  )
}

function commitUsage(): Error {
  return usageError(
    'txn commit takes all of --topic, --partition and --start-offset',
    'actorlog txn commit -t orders -p 0 --start-offset 47',
  )
}
