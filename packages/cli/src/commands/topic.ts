// `actorlog topic`: create, list, describe; other verbs are in topic-*.ts. Without a verb it lists the topics.

import {
  ActorlogError,
  type Client,
  type RecordTotal,
  type TopicDescription,
  type TopicRecordCount,
} from '@actorlog/client'
import type { PartialAnswer } from '@actorlog/operations'
import { livenessOf, settingsOf, warnIfStale, withoutUnfenced } from '@actorlog/operations'
import { sizesOf } from '@actorlog/operations/partitions'
import { jsonLine, plural, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { command, type Globals, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { eachOf } from '../output/outcomes.ts'
import { countCell, sizeCell, table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { withClient } from '../session.ts'
import { topicDeleteCommand } from './topic-delete.ts'
import { topicAlterCommand, topicConfigCommand } from './topic-settings.ts'
import { trimCommand } from './topic-trim.ts'

type Options = Record<string, unknown>

/** A broker that hangs must not hold up the rest of the output. */
const COUNTING_MS = 6_000

export function topicCommand(io: Io, exit: (code: number) => void): Command {
  const topic = withGlobals(
    command('topic', 'topics: create, list, describe, alter, config, trim, delete'),
  )
  topic.action((options: Options) => list(io, globalsOf(options), options))
  const listing = withGlobals(command('list', 'list topics, with their numbers of records'))
    .option('--internal', "include Kafka's internal topics")
    .option('--sizes', 'add the bytes that all replicas take on the disks')
    .option('--no-counts', 'do not read records to count them')
    .action((_own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      return list(io, globalsOf(options), options)
    })
  return topic
    .addCommand(createCommand(io, exit))
    .addCommand(listing)
    .addCommand(describeCommand(io))
    .addCommand(topicAlterCommand(io, exit))
    .addCommand(topicConfigCommand(io))
    .addCommand(trimCommand(io))
    .addCommand(topicDeleteCommand(io, exit))
}

function createCommand(io: Io, exit: (code: number) => void): Command {
  return withGlobals(command('create', 'create topics'))
    .argument('<topic...>')
    .option('-p, --partitions <count>', 'number of partitions; default: num.partitions')
    .option('-r, --replicas <count>', 'replication factor; default: default.replication.factor')
    .option('--replication-factor <count>', 'same as --replicas')
    .option('-c, --topic-config <key=value>', 'topic setting (repeatable)', repeated, [])
    .option('--config <key=value>', 'same as --topic-config', repeated, [])
    .option('--if-not-exists', 'succeed if the topic already exists')
    .option('-d, --dry-run', 'validate only')
    .action(async (names: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const replicas = (options['replicas'] ?? options['replicationFactor']) as string | undefined
      const shape = {
        partitions: wholeNumber(options['partitions'] as string | undefined, '-p', { min: 1 }),
        replicas: wholeNumber(replicas, '-r', { min: 1 }),
        config: await settingsOf('topic', [
          ...(options['topicConfig'] as string[]),
          ...(options['config'] as string[]),
        ]),
      }
      const createOptions = {
        ifNotExists: options['ifNotExists'] === true,
        validateOnly: options['dryRun'] === true,
        timeout: globals.timeoutMs,
      }
      await withClient(io, globals, (client) =>
        eachOf(io, exit, globals, { head: 'topic', names }, async (name) => {
          const made = await client.admin.createTopics({ name, ...present(shape) }, createOptions)
          return made.length === 0 ? 'EXISTS' : 'OK'
        }),
      )
    })
}

function describeCommand(io: Io): Command {
  return withGlobals(command('describe', 'show leaders, replicas, offsets and numbers of records'))
    .argument('<topic...>')
    .option('-p, --partitions', 'show only the partition table')
    .option('--no-counts', 'do not read records to count them')
    .action(async (names: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      await withPartialAnswer(io, globals, async (client, partial) => {
        const isCounted = options['counts'] !== false
        const [topics, liveness] = await Promise.all([
          client.admin.describeTopics(names, partial.values()),
          livenessOf(client.admin, partial.values().timeout),
        ])
        warnIfStale(warner(io, globals), liveness)
        const counts = await countsOf(client, partial, isCounted ? names : [])
        for (const topic of topics) {
          const count = counts.get(topic.name)
          const partitions = topic.partitions.map((it) => ({
            ...withoutUnfenced(it, liveness),
            ...count?.partitions[it.partition],
          }))
          const counted = { ...topic, ...totalOf(count), partitions }
          if (globals.json) io.stdout.write(jsonLine(withNulls(counted, isCounted)))
          else io.stdout.write(await described(client, counted, options['partitions'] === true, io))
        }
      })
    })
}

async function list(io: Io, globals: Globals, options: Options): Promise<void> {
  const internal = options['internal'] === true
  await withPartialAnswer(io, globals, async (client, partial) => {
    const listed = await client.admin.listTopics({ internal, timeout: globals.timeoutMs })
    const names = options['counts'] === false ? [] : listed.map(({ name }) => name)
    const counts = await countsOf(client, partial, names)
    const sizes = options['sizes']
      ? (await sizesOf(client.admin, partial.values())).topics
      : undefined
    if (globals.json) {
      const unknown = names.length === 0 ? undefined : null
      const lines = listed.map((it) => {
        const total = totalOf(counts.get(it.name))
        return jsonLine({
          ...it,
          ...total,
          records: total.records ?? unknown,
          ...sizes?.get(it.name),
        })
      })
      io.stdout.write(lines.join(''))
      return
    }
    const rows = listed.map(({ name, partitions, replicas }) => {
      const row = [name, partitions, replicas, recordsCell(counts.get(name) ?? {})]
      return sizes ? [...row, sizeCell(sizes.get(name) ?? {})] : row
    })
    const heads = ['NAME', 'PARTITIONS', 'REPLICAS', 'RECORDS', ...(sizes ? ['BYTES'] : [])]
    io.stdout.write(table(heads, rows, io.stdout.columns))
  })
}

/** By topic. A failure is only a warning, as the counts are an addition to what was asked for. */
async function countsOf(
  { admin }: Client,
  partial: PartialAnswer,
  names: readonly string[],
): Promise<Map<string, TopicRecordCount>> {
  if (names.length === 0) return new Map()
  const call = partial.values()
  try {
    const timeout = Math.min(COUNTING_MS, Math.ceil(call.timeout * 0.75))
    const counts = await admin.countRecords(names, { ...call, timeout })
    return new Map(counts.map((it) => [it.topic, it]))
  } catch (error) {
    if (!(error instanceof ActorlogError) || error.code === 'CLOSED') throw error
    call.onUnavailable({ message: `the records were not counted: ${error.message}` })
    return new Map()
  }
}

function totalOf(count: TopicRecordCount | undefined): RecordTotal {
  return {
    records: count?.records,
    ...(count?.isRecordsUpperBound && { isRecordsUpperBound: true }),
  }
}

function recordsCell({ records, isRecordsUpperBound }: Partial<RecordTotal>): string {
  return countCell(records, isRecordsUpperBound)
}

type CountedTopic = Omit<TopicDescription, 'partitions'> &
  RecordTotal & {
    readonly partitions: readonly (TopicDescription['partitions'][number] & Partial<RecordTotal>)[]
  }

function withNulls(topic: CountedTopic, isCounted: boolean): unknown {
  const unknown = isCounted ? null : undefined
  const partitions = topic.partitions.map((it) => ({
    ...it,
    logStartOffset: it.logStartOffset ?? null,
    highWatermark: it.highWatermark ?? null,
    records: it.records ?? unknown,
  }))
  return { ...topic, partitions, records: topic.records ?? unknown }
}

async function described(
  client: Client,
  topic: CountedTopic,
  onlyPartitions: boolean,
  io: Io,
): Promise<string> {
  const heads = [
    'PARTITION',
    'LEADER',
    'EPOCH',
    'REPLICAS',
    'ISR',
    'LOG-START-OFFSET',
    'HIGH-WATERMARK',
    'RECORDS',
  ]
  const rows = topic.partitions.map((each) => [
    each.partition,
    each.leader < 0 ? '-' : each.leader,
    each.leaderEpoch,
    `[${each.replicas.join(' ')}]`,
    `[${each.isr.join(' ')}]`,
    each.logStartOffset ?? '-',
    each.highWatermark ?? '-',
    recordsCell(each),
  ])
  const partitions = table(heads, rows, io.stdout.columns)
  if (onlyPartitions) return partitions
  const settings = await client.admin.describeConfigs({ type: 'topic', name: topic.name })
  const own = settings.filter((setting) => setting.source === 'DYNAMIC_TOPIC_CONFIG')
  const lines = own.map((setting) => `  ${printable(`${setting.name}=${setting.value ?? ''}`)}\n`)
  const records =
    topic.records === undefined
      ? ''
      : `  ${recordsCell(topic)} record${topic.records === 1n ? '' : 's'}`
  const head = `${topic.name}  id ${topic.id}  ${plural(topic.partitions.length, 'partition')}${records}\n`
  return `${head}${lines.join('')}\n${partitions}`
}

function present<T extends object>(shape: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(shape).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>
  }
}
