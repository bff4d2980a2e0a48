// `actorlog partition`: the placement of partitions, and leader elections.

import type { Admin, TopicPartition } from '@actorlog/client'
import { livenessOf, warnIfStale, withoutUnfenced } from '@actorlog/operations'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { type Outcome, printOutcomes } from '../output/outcomes.ts'
import { sameCommand } from '../output/suggestion.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { readPartitionFile } from '../partitions/partition-file.ts'
import { withClient } from '../session.ts'
import { reassignCommand } from './partition-reassign.ts'

type Options = Record<string, unknown>

export function partitionCommand(io: Io, exit: (code: number) => void): Command {
  const partition = withGlobals(command('partition', 'partitions: list, elect, reassign'))
  partition.action((options: Options) => list(io, globalsOf(options), [], {}))
  const listing = withGlobals(command('list', 'list partitions with leader, replicas and ISR'))
    .argument('[topic...]', 'default: all but internal topics')
    .option('--under-replicated', 'only partitions with replicas out of sync')
    .option('--unavailable', 'only partitions without a leader')
    .option('--broker <id>', 'only partitions with a replica on this broker')
    .action((topics: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      return list(io, globalsOf(options), topics, options)
    })
  return partition
    .addCommand(listing)
    .addCommand(electCommand(io, exit))
    .addCommand(reassignCommand(io))
}

async function list(
  io: Io,
  globals: Globals,
  topics: readonly string[],
  options: Options,
): Promise<void> {
  const broker = wholeNumber(options['broker'] as string | undefined, '--broker', { min: 0 })
  await withClient(io, globals, async ({ admin }, cutoff) => {
    const all = await partitionsOf(admin, topics, globals.timeoutMs)
    const liveness = await livenessOf(admin, cutoff.remainingMs)
    warnIfStale(warner(io, globals), liveness)
    const found = all
      .map((each) => withoutUnfenced(each, liveness))
      .filter(
        ({ leader, replicas, isr }) =>
          (options['underReplicated'] !== true || isr.length < replicas.length) &&
          (options['unavailable'] !== true || leader < 0) &&
          (broker === undefined || replicas.includes(broker)),
      )
    if (globals.json) {
      for (const each of found) io.stdout.write(jsonLine(each))
      return
    }
    const rows = found.map((each) => [
      each.topic,
      each.partition,
      each.leader < 0 ? '-' : each.leader,
      each.leaderEpoch,
      `[${each.replicas.join(' ')}]`,
      `[${each.isr.join(' ')}]`,
    ])
    const heads = ['TOPIC', 'PARTITION', 'LEADER', 'EPOCH', 'REPLICAS', 'ISR']
    io.stdout.write(table(heads, rows, io.stdout.columns))
  })
}

async function partitionsOf(admin: Admin, topics: readonly string[], timeout: number) {
  const names =
    topics.length > 0 ? topics : (await admin.listTopics({ timeout })).map(({ name }) => name)
  if (names.length === 0) return []
  const described = await admin.describeTopics(names, { timeout, offsets: false })
  return described.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, leader, leaderEpoch, replicas, isr, offlineReplicas }) => {
      return { topic, partition, leader, leaderEpoch, replicas, isr, offlineReplicas }
    }),
  )
}

function electCommand(io: Io, exit: (code: number) => void): Command {
  return withGlobals(
    command('elect', 'elect preferred leaders', ({ unclean, electionType = '' }) =>
      unclean || /^unclean$/i.test(electionType) ? 'deletes' : undefined,
    ),
  )
    .argument('[topic:partition...]', 'a topic alone means all its partitions')
    .option('--all', 'every partition of the cluster')
    .option('--all-topic-partitions', 'same as --all')
    .option('--path-to-json-file <file>', 'the partitions in a file of kafka-leader-election')
    .option('--election-type <type>', 'preferred (default), or unclean: same as --unclean')
    .option('--unclean', 'where no replica is in sync, elect any live one; loses records')
    .option('-y, --yes', 'skip the confirmation')
    .action(async (typed: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const timeout = globals.timeoutMs
      const file: string | undefined = options['pathToJsonFile']
      const listed = file === undefined ? [] : readPartitionFile(file, [], warner(io, globals))
      const words = [...typed, ...listed.map(({ topic, partition }) => `${topic}:${partition}`)]
      const type = String(options['electionType'] ?? 'preferred').toLowerCase()
      if (type !== 'preferred' && type !== 'unclean') {
        throw usageError(`--election-type must be preferred or unclean, not '${type}'`)
      }
      if (words.length === 0 && (options['all'] ?? options['allTopicPartitions']) !== true) {
        throw usageError('elect needs partitions, or --all', sameCommand(io, { add: ['--all'] }))
      }
      const isUnclean = options['unclean'] === true || type === 'unclean'
      if (isUnclean && options['yes'] !== true) {
        throw usageError(
          'an unclean election can lose acknowledged records: confirm with --yes',
          sameCommand(io, { add: ['--yes'] }),
        )
      }
      await withClient(io, globals, async ({ admin }) => {
        const named = words.length === 0 ? undefined : await wanted(admin, words, timeout)
        const kind = isUnclean ? 'unclean' : 'preferred'
        const results = await admin.electLeaders(kind, named, { timeout })
        const outcomes: Outcome[] = results.map(({ topic, partition, elected, error }) => ({
          name: `${topic}:${partition}`,
          ...(error === undefined ? { status: elected ? 'ELECTED' : 'LEADS ALREADY' } : { error }),
        }))
        if (outcomes.length === 1 && outcomes[0]?.error !== undefined) throw outcomes[0].error
        printOutcomes(io, exit, globals, { head: 'partition', outcomes })
      })
    })
}

/** `orders:3` means one partition, `orders` all partitions of that topic. */
async function wanted(
  admin: Admin,
  words: readonly string[],
  timeout: number,
): Promise<TopicPartition[]> {
  const whole = words.filter((word) => !/:\d+$/.test(word))
  const all = whole.length === 0 ? [] : await partitionsOf(admin, whole, timeout)
  const single = words.flatMap((word) => {
    const match = /^(.+):(\d+)$/.exec(word)
    return match === null ? [] : [{ topic: match[1] as string, partition: Number(match[2]) }]
  })
  return [...all.map(({ topic, partition }) => ({ topic, partition })), ...single]
}
