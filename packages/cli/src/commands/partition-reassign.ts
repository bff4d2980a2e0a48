// `actorlog partition reassign`: moves partitions to other brokers. Without arguments it shows the moves in progress,
// and removes the throttle when there are none.
//
//   what, and where to ──▶ a plan ──▶ --dry-run: prints it, for --plan ──▶ in progress ──▶ --wait: done

import type { Admin, Client, TopicPartition } from '@actorlog/client'
import {
  endThrottle,
  type Move,
  type Placed,
  spread,
  throttle,
} from '@actorlog/operations/partitions'
import { jsonLine, plural } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import type { Cutoff } from '../cutoff.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { sameCommand } from '../output/suggestion.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import {
  expectDirectories,
  misplacedCount,
  moveToDirectories,
} from '../partitions/directory-moves.ts'
import { kafkaPlanLine, readPlan, type Target } from '../partitions/plan-file.ts'
import { withClient } from '../session.ts'

type Options = Record<string, unknown>

const EXAMPLE = 'actorlog partition reassign orders --to 2,3,4'
const LOOK_MS = 200
/** Without a topic and without these, the command only shows the moves in progress. */
const CHANGING_OPTIONS = [
  'to',
  'brokerList',
  'replicas',
  'plan',
  'reassignmentJsonFile',
  'topicsToMoveJsonFile',
  'cancel',
]

export function reassignCommand(io: Io): Command {
  return withGlobals(
    command('reassign', 'move partitions to other brokers', (options, words) =>
      words.length > 0 || Object.keys(options).some((name) => CHANGING_OPTIONS.includes(name))
        ? 'disrupts'
        : undefined,
    ),
  )
    .argument('[topic...]', 'orders, orders:0 or orders:0=2,3,1; default: show moves in progress')
    .option('--to <brokers>', 'spread partitions over these brokers; default: all')
    .option('--broker-list <brokers>', 'same as --to')
    .option('-r, --replicas <count>', 'new replication factor; default: unchanged')
    .option(
      '--plan <file>',
      "apply a plan printed by --dry-run --json, or a JSON file of Kafka's tool",
    )
    .option('--reassignment-json-file <file>', 'same as --plan')
    .option('--topics-to-move-json-file <file>', 'same as --plan')
    .option('--kafka-format', "print the plan as Kafka's reassignment JSON")
    .option('--throttle <bytes>', 'maximum bytes per second that a broker copies')
    .option('-d, --dry-run', 'print the plan only')
    .option('--cancel', 'cancel moves: all, or those of the named partitions')
    .option('--wait', 'wait until all moves are complete')
    .action(async (words: string[], _own: Options, its: Command) => {
      const options: Options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const request = requestOf(io, globals, words, options)
      const rate = wholeNumber(options['throttle'] as string | undefined, '--throttle', { min: 1 })
      const timeout = globals.timeoutMs
      const isDry = options['dryRun'] === true
      if (isDry && options['cancel'] === true) throw usageError('--cancel has no --dry-run')
      const reassign = async ({ admin }: Client, cutoff: Cutoff): Promise<void> => {
        let moves: readonly Move[] = []
        let targets: readonly Target[] = []
        if (options['cancel'] === true) await cancel(admin, request, timeout)
        else if (request !== undefined) {
          targets = request.exact
          const all = await planned(admin, request, options, timeout)
          moves = all.filter(({ replicas, to }) => replicas.join() !== to.join())
          await expectDirectories(admin, targets, timeout)
          if (options['kafkaFormat'] === true) io.stdout.write(kafkaPlanLine(all))
          else printMoves(io, globals, moves, targets)
          if (isDry) return
          await begin(admin, moves, rate, timeout)
          await moveToDirectories(admin, targets, cutoff, timeout)
          if (options['wait'] !== true) return
        }
        if (options['wait'] === true) {
          // With the original's partitions, or it would cancel the moves of others too.
          const cancelling = sameCommand(io, { replace: { from: '--wait', to: '--cancel' } })
          await completion(admin, targets, cutoff, timeout, cancelling)
        }
        await printRemaining(io, admin, globals, moves)
      }
      await withClient(io, globals, reassign, { endsItself: true })
    })
}

/** What to move: partitions with their replicas, and topics or partitions (`orders:0`) to spread. */
interface Request {
  readonly exact: readonly Target[]
  readonly others: readonly string[]
}

/** Undefined if neither the words nor a file name anything. */
function requestOf(
  io: Io,
  globals: Globals,
  words: readonly string[],
  options: Options,
): Request | undefined {
  const file = options['plan'] ?? options['reassignmentJsonFile'] ?? options['topicsToMoveJsonFile']
  if (typeof file !== 'string' && words.length === 0) return undefined
  const plan = typeof file === 'string' ? readPlan(file, warner(io, globals)) : undefined
  return {
    exact: [...(plan?.targets ?? []), ...words.flatMap(exactly)],
    others: [...(plan?.topics ?? []), ...words.filter((word) => !word.includes('='))],
  }
}

/** The target of every requested partition, also of those that are there already. */
async function planned(
  admin: Admin,
  { exact, others }: Request,
  options: Options,
  timeout: number,
): Promise<Move[]> {
  const topics = new Set([...exact.map(({ topic }) => topic), ...others.map(topicOf)])
  const placed = await placesOf(admin, [...topics], timeout)
  const goals = new Map(exact.map((each) => [nameOf(each), each]))
  const twice = exact.find((each) => goals.get(nameOf(each)) !== each)
  if (twice !== undefined) throw usageError(`${nameOf(twice)} is assigned twice`, EXAMPLE)
  const isNamed = (each: Placed) => {
    const isFree = !goals.has(nameOf(each))
    return isFree && (others.includes(each.topic) || others.includes(nameOf(each)))
  }
  const byName = new Map(placed.map((each) => [nameOf(each), each]))
  const missing = [...others, ...goals.keys()].find(
    (name) => name.includes(':') && !byName.has(name),
  )
  if (missing !== undefined) throw usageError(`partition ${missing} does not exist`, EXAMPLE)
  const free = placed.filter(isNamed)
  const { brokers } = await admin.describeCluster({ timeout })
  const wanted = ((options['to'] ?? options['brokerList']) as string | undefined)
    ?.split(',')
    .map(brokerId)
  const unknown = wanted?.find((id) => !brokers.some((broker) => broker.id === id))
  if (unknown !== undefined) throw usageError(`broker ${unknown} is not running`, EXAMPLE)
  const over = brokers.filter(({ id }) => wanted?.includes(id) ?? true)
  const count = wholeNumber(options['replicas'] as string | undefined, '-r', {
    min: 1,
    max: over.length,
  })
  const places = spread(free, over, count)
  const moves: Move[] = free.map((each, at) => ({ ...each, to: places[at] ?? [] }))
  for (const target of exact) {
    moves.push({ ...target, replicas: byName.get(nameOf(target))?.replicas ?? [] })
  }
  return moves
}

async function begin(
  admin: Admin,
  moves: readonly Move[],
  rate: number | undefined,
  timeout: number,
): Promise<void> {
  if (moves.length === 0) return
  if (rate !== undefined) await throttle(admin, moves, rate, timeout)
  const targets = moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to }))
  await admin.reassignPartitions(targets, { timeout })
}

async function cancel(admin: Admin, request: Request | undefined, timeout: number): Promise<void> {
  const names = new Set([...(request?.others ?? []), ...(request?.exact.map(nameOf) ?? [])])
  const moving = await admin.listReassignments({ timeout })
  const back = moving.filter(({ topic, partition }) => {
    return request === undefined || names.has(topic) || names.has(`${topic}:${partition}`)
  })
  const targets = back.map(({ topic, partition }) => ({ topic, partition, replicas: null }))
  if (targets.length > 0) await admin.reassignPartitions(targets, { timeout })
}

/** Waits until nothing moves any more. */
async function completion(
  admin: Admin,
  targets: readonly Target[],
  cutoff: Cutoff,
  timeout: number,
  cancelling: string,
): Promise<void> {
  for (;;) {
    const moving = await admin.listReassignments({ timeout })
    const left = moving.length || (await misplacedCount(admin, targets, timeout))
    if (left === 0) return
    await cutoff.pause(LOOK_MS)
    if (!cutoff.isReached) continue
    throw cutoff.error(
      `${plural(left, 'move')} still in progress; the cluster carries on`,
      'actorlog partition reassign --wait',
      cancelling,
    )
  }
}

/** Shows the moves in progress; if there are none, the throttle of the `completed` ones ends. */
async function printRemaining(
  io: Io,
  admin: Admin,
  globals: Globals,
  completed: readonly Move[],
): Promise<void> {
  const timeout = globals.timeoutMs
  const moving = await admin.listReassignments({ timeout })
  if (moving.length === 0) await endThrottle(admin, completed, timeout)
  if (globals.json) {
    for (const each of moving) io.stdout.write(jsonLine(each))
    return
  }
  if (moving.length === 0) {
    io.stdout.write('no moves in progress\n')
    return
  }
  const rows = moving.map((each) => {
    const { topic, partition, replicas, addingReplicas, removingReplicas } = each
    return [topic, partition, ...[replicas, addingReplicas, removingReplicas].map(listed)]
  })
  const heads = ['TOPIC', 'PARTITION', 'REPLICAS', 'ADDING', 'REMOVING']
  io.stdout.write(table(heads, rows, io.stdout.columns))
}

function printMoves(
  io: Io,
  globals: Globals,
  moves: readonly Move[],
  targets: readonly Target[],
): void {
  if (globals.json) {
    for (const { topic, partition, replicas: from, to } of moves) {
      io.stdout.write(jsonLine({ topic, partition, from, to }))
    }
    return
  }
  const placements = targets.flatMap(({ topic, partition, directories = [] }) =>
    directories.map(({ broker, path }) => [topic, partition, broker, path]),
  )
  if (placements.length > 0) {
    io.stdout.write(table(['TOPIC', 'PARTITION', 'BROKER', 'DIRECTORY'], placements))
  } else if (moves.length === 0) io.stdout.write('nothing to move\n')
  if (moves.length > 0) {
    const rows = moves.map((it) => [it.topic, it.partition, listed(it.replicas), listed(it.to)])
    io.stdout.write(table(['TOPIC', 'PARTITION', 'FROM', 'TO'], rows, io.stdout.columns))
  }
}

/** The current replicas of partitions, or the target ones if they are already moving. */
async function placesOf(
  admin: Admin,
  names: readonly string[],
  timeout: number,
): Promise<Placed[]> {
  const described = await admin.describeTopics(names, { timeout, offsets: false })
  const moving = await admin.listReassignments({ timeout })
  return described.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, replicas }) => {
      const its = moving.find((each) => each.topic === topic && each.partition === partition)
      const going = its?.removingReplicas ?? []
      return { topic, partition, replicas: replicas.filter((id) => !going.includes(id)) }
    }),
  )
}

/** Parses words such as `orders:0=2,3,1`. */
function exactly(word: string): Target[] {
  if (!word.includes('=')) return []
  const [, topic = '', partition, brokers = ''] = /^(.+):(\d+)=([\d,]+)$/.exec(word) ?? []
  if (partition === undefined) {
    throw usageError(
      `invalid assignment '${word}': expected topic:partition=broker,broker`,
      'actorlog partition reassign orders:0=2,3,1',
    )
  }
  return [{ topic, partition: Number(partition), to: brokers.split(',').map(brokerId) }]
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}:${partition}`
}

function topicOf(word: string): string {
  return word.replace(/:\d+$/, '')
}

function brokerId(text: string): number {
  return wholeNumber(text.trim(), '--to', { min: 0 }) ?? -1
}

function listed(ids: readonly number[]): string {
  return `[${ids.join(' ')}]`
}
