// `actorlog topic trim`: permanently deletes a topic's oldest records.

import { type Trim, trimTopics } from '@actorlog/operations/topics'
import type { Warn } from '@actorlog/user-io'
import { jsonLine, plural } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { sameCommand } from '../output/suggestion.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { readPartitionFile } from '../partitions/partition-file.ts'
import { confirmedOnCluster, withClient } from '../session.ts'

export function trimCommand(io: Io): Command {
  return withGlobals(command('trim', 'empty a topic, or delete its oldest records', 'deletes'))
    .argument('[topic]')
    .option('-p, --partition <number>', 'only in this partition')
    .option('--before <offset>', 'keep records from this offset on')
    .option(
      '--offset-json-file <file>',
      'the partitions and offsets in a file of kafka-delete-records',
    )
    .option('-y, --yes', 'skip the confirmation')
    .action(async (topic: string | undefined, _own: Options, its: Command) => {
      const options: Options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const file = options['offsetJsonFile']
      const isNamed = (topic ?? options['partition'] ?? options['before']) !== undefined
      if (typeof file === 'string' && isNamed) {
        throw usageError('--offset-json-file cannot be combined with a topic, -p or --before')
      }
      const { trims, what } =
        typeof file === 'string' ? listedIn(file, warner(io, globals)) : named(io, topic, options)
      if (!(await confirmedOnCluster(io, globals, options['yes'] === true, what))) return
      await withClient(io, globals, async ({ admin }) => {
        const starts = await trimTopics(admin, trims, { timeout: globals.timeoutMs })
        if (globals.json) {
          for (const start of starts) io.stdout.write(jsonLine(start))
          return
        }
        // The topic has a column only if it may differ from row to row.
        const first = topic === undefined ? 0 : 1
        const rows = starts
          .toSorted((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
          .map((start) => [start.topic, start.partition, start.logStartOffset].slice(first))
        const heads = ['TOPIC', 'PARTITION', 'LOG-START-OFFSET'].slice(first)
        io.stdout.write(table(heads, rows, io.stdout.columns))
      })
    })
}

/** What to delete, and the question for its confirmation. */
interface Request {
  readonly trims: readonly Trim[]
  readonly what: string
}

function named(io: Io, topic: string | undefined, options: Options): Request {
  if (topic === undefined)
    throw usageError("missing required argument 'topic'", 'actorlog topic trim --help')
  const partition = wholeNumber(options['partition'] as string | undefined, '-p', { min: 0 })
  const before = wholeNumber(options['before'] as string | undefined, '--before', { min: 0 })
  if (before !== undefined && partition === undefined) {
    throw usageError(
      '--before needs a partition: -p NUMBER',
      sameCommand(io, { add: ['-p', 'NUMBER'] }),
    )
  }
  const records = before === undefined ? 'all records' : `all records before offset ${before}`
  const where = partition === undefined ? topic : `${topic}-${partition}`
  return { trims: [{ topic, partition, before }], what: `delete ${records} from ${where}` }
}

function listedIn(file: string, warn: Warn): Request {
  const trims = readPartitionFile(file, ['offset'], warn).map(
    ({ topic, partition, fields, fault }) => {
      const { offset } = fields
      if (typeof offset !== 'number' || !Number.isSafeInteger(offset) || offset < -1) {
        throw fault('needs an "offset": the first one to keep, or -1 to keep nothing')
      }
      return { topic, partition, before: offset === -1 ? undefined : offset }
    },
  )
  if (trims.length === 0) throw usageError(`${file} lists no partitions`)
  return { trims, what: `delete records from ${plural(trims.length, 'partition')}` }
}

type Options = Record<string, unknown>
