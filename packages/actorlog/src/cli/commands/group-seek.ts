// `actorlog group seek`: moves the committed offsets of a group. Without --execute, it only previews them.

import type { Admin, GroupDescription, PartialOptions, TopicPartition } from '@actorlog/client'
import type { Command } from 'commander'
import { noPartition } from '../../library/partitions/no-partition.ts'
import { partitionName } from '../../library/partitions/partition-name.ts'
import { jsonLine } from '../../library/text/json.ts'
import { shellWord } from '../../library/text/printable.ts'
import type { Warn } from '../../library/warn.ts'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { expectStartOffsets, withPartialAnswer } from '../partial-answer.ts'
import { offsetsCsv } from '../partitions/offsets-file.ts'
import { type Goal, type GoalFlags, goalOf } from '../partitions/seek-goal.ts'

type Options = GoalFlags & {
  readonly topics?: string
  readonly topic: readonly string[]
  readonly partitions?: string
  readonly export?: true
  readonly execute?: true
  readonly dryRun?: true
}

/** Topics, each with the partitions that are meant; undefined: all of them. */
type Chosen = ReadonlyMap<string, readonly number[] | undefined>

interface Place extends TopicPartition {
  /** The committed offset; undefined if there is none. */
  readonly from: bigint | undefined
}
interface Seek extends Place {
  readonly to: bigint
}

export function groupSeekCommand(io: Io): Command {
  return withGlobals(
    command('seek', "move a group's committed offsets; only a preview without --execute"),
  )
    .argument('<group>')
    .option('--to <place>', 'start, end, or a time: 2026-12-24T10:00Z, or -2h for two hours ago')
    .option('--to-offset <offset>', 'move to this offset')
    .option('--shift-by <count>', 'move forward by this many records, or back: -100')
    .option('--from-file <file>', "move to the offsets in Kafka's CSV: topic,partition,offset")
    .option('--to-earliest', 'same as --to start')
    .option('--to-latest', 'same as --to end')
    .option('--to-current', 'keep the committed offsets; with --export, saves them')
    .option('--to-datetime <time>', 'like --to, but UTC unless the time has a zone')
    .option('--by-duration <duration>', 'move to that long ago: PT2H or 2h')
    .option(
      '--topics <names>',
      'only these topics, comma-separated; default: all with committed offsets',
    )
    .option(
      '--topic <name[:0,1]>',
      'only this topic, or these partitions of it (repeatable)',
      repeated,
      [],
    )
    .option('--all-topics', 'the default')
    .option('--partitions <numbers>', 'only these partitions, comma-separated')
    .option('--export', 'print the new offsets as CSV, for --from-file')
    .option('-d, --dry-run', 'preview only, even with --execute')
    .option('--execute', 'commit the new offsets; the group must have no members')
    .action(async (group: string, _own: Options, its: Command) => {
      const options: Options = its.optsWithGlobals()
      const globals = globalsOf({ ...options })
      const warn = warner(io, globals)
      const goal = goalOf(
        options,
        group,
        `actorlog group seek ${shellWord(group)} --to start`,
        warn,
      )
      const chosen = chosenBy(options, goal)
      const timeout = globals.timeoutMs
      await withPartialAnswer(io, globals, async ({ admin }, partial) => {
        const places = await placesOf(
          admin,
          group,
          { chosen, only: numbersIn(options.partitions) },
          timeout,
        )
        const isMeant = options.execute === true && options.dryRun !== true
        const preview = places.every((it) => stays(it, goal)) ? partial.values : partial.items
        // A group that is moved in only some partitions would be in a state that nobody has chosen.
        const call = isMeant ? () => ({ timeout }) : preview
        const seeks = await seeksOf(admin, places, goal, { call, warn })
        const offsets = seeks.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
        if (isMeant) await admin.alterGroupOffsets(group, offsets, { timeout })
        if (options.export) io.stdout.write(offsetsCsv(offsets))
        else tell(io, globals, seeks)
        if (!isMeant && !globals.quiet) {
          const advice = options.dryRun === true ? '' : ': add --execute'
          io.stderr.write(`nothing changed yet${advice}\n`)
        }
      })
    })
}

/** Undefined: the topics in which the group has committed offsets. */
export function chosenBy(
  { topics, topic, partitions }: Pick<Options, 'topics' | 'topic' | 'partitions'>,
  goal: Goal,
): Chosen | undefined {
  const words = [...(topics?.split(',') ?? []), ...topic]
  const chosen = new Map<string, number[] | undefined>()
  const add = (name: string, numbers: readonly number[] | undefined): void => {
    const before = chosen.has(name) ? chosen.get(name) : []
    chosen.set(name, before && numbers && [...before, ...numbers])
  }
  for (const [name = '', ...numbers] of words.map((word) => word.trim().split(':'))) {
    add(name, numbers.length === 0 ? undefined : numbersIn(numbers.join(':')))
  }
  if (goal.kind === 'listed') {
    if (words.length > 0 || partitions !== undefined) {
      throw usageError('--from-file names the partitions itself: omit --topics and --partitions')
    }
    for (const each of goal.offsets) add(each.topic, [each.partition])
  }
  return chosen.size === 0 ? undefined : chosen
}

function numbersIn(list: string | undefined): number[] | undefined {
  return list
    ?.split(',')
    .map((typed) => wholeNumber(typed.trim(), '--partitions', { min: 0 }) as number)
}

/** The chosen partitions, or those with committed offsets; `only` limits every topic. */
export async function placesOf(
  admin: Admin,
  group: string,
  {
    chosen,
    only,
  }: { readonly chosen: Chosen | undefined; readonly only: readonly number[] | undefined },
  timeout: number,
): Promise<Place[]> {
  const names = chosen === undefined ? undefined : [...chosen.keys()]
  const known = await describe(admin, group, { mayBeNew: names !== undefined, timeout })
  if ((known?.members.length ?? 0) > 0) throw isRead(group)
  if (known !== undefined) expectStartOffsets(known, names)
  const committed = (known?.offsets ?? []).filter((each) => each.committed !== undefined)
  const topics = names ?? [...new Set(committed.map(({ topic }) => topic))]
  const described = await admin.describeTopics(topics, { timeout, offsets: false })
  const places = described.flatMap(({ name: topic, partitions }) => {
    const meant = chosen?.get(topic) ?? only
    const missing = meant?.find((partition) => partition >= partitions.length)
    if (missing !== undefined) throw noPartition(topic, missing, partitions.length)
    return partitions
      .filter(({ partition }) => meant?.includes(partition) ?? true)
      .map(({ partition }): Place => {
        const its = committed.find((each) => each.topic === topic && each.partition === partition)
        return { topic, partition, from: its?.committed }
      })
  })
  const found = places.filter(({ from }) => names !== undefined || from !== undefined)
  if (found.length > 0) return found
  throw usageError(`group ${group} has no committed offsets there: choose topics with --topics`)
}

/** Undefined for a group that does not exist yet, which `mayBeNew` allows: seek can create it. */
async function describe(
  admin: Admin,
  group: string,
  { mayBeNew, timeout }: { readonly mayBeNew: boolean; readonly timeout: number },
): Promise<GroupDescription | undefined> {
  const found = admin.describeGroups([group], {
    timeout,
    lag: 'offsets',
    // The ends of the logs are looked up later, and only where they matter.
    onUnavailable: () => {},
  })
  const known = mayBeNew ? found.catch(unlessMissing) : found
  return (await known)[0]
}

function unlessMissing(error: { readonly code?: string }): GroupDescription[] {
  if (error.code === 'GROUP_ID_NOT_FOUND') return []
  throw error
}

/** Clamps each target to the start and end of its log. */
export async function seeksOf(
  admin: Admin,
  places: readonly Place[],
  goal: Goal,
  { call, warn }: { readonly call: () => PartialOptions; readonly warn: Warn },
): Promise<Seek[]> {
  let available = places
  const offsetsAt = async (at: 'earliest' | 'latest' | Date) => {
    const found = await admin.listOffsets(available, at, call())
    const names = new Set(found.map(partitionName))
    available = available.filter((place) => names.has(partitionName(place)))
    return new Map(found.map((each) => [partitionName(each), each.offset]))
  }
  const starts = await offsetsAt('earliest')
  const ends = await offsetsAt('latest')
  const sought = goal.kind === 'place' ? await offsetsAt(goal.at) : listedIn(goal)
  const bounded = new Set(available)
  return places.flatMap((place) => {
    if (!bounded.has(place)) return stays(place, goal) ? { ...place, to: place.from } : []
    const name = partitionName(place)
    const [start = 0n, end = 0n] = [starts.get(name), ends.get(name)]
    // Without one: no record is that recent, or nothing is committed.
    const wanted = sought.get(name) ?? moved(place, goal) ?? end
    let to = wanted
    if (wanted < start) to = start
    else if (wanted > end) to = end
    if (to !== wanted) warn(`${name}: offset ${wanted} is outside the log; the nearest is ${to}`)
    return { ...place, to }
  })
}

/** Whether the new offset is the committed one, which is known without the partition's leader. */
function stays(place: Place, goal: Goal): place is Place & { readonly from: bigint } {
  return goal.kind === 'current' && place.from !== undefined
}

function listedIn(goal: Goal): Map<string, bigint> {
  const offsets = goal.kind === 'listed' ? goal.offsets : []
  return new Map(offsets.map((each) => [partitionName(each), each.offset]))
}

function moved(place: Place, goal: Goal): bigint | undefined {
  if (goal.kind === 'offset') return goal.by
  if (goal.kind === 'current') return place.from
  if (goal.kind !== 'shift') return undefined
  if (place.from !== undefined) return place.from + goal.by
  throw usageError(`${partitionName(place)} has no committed offset to shift`)
}

function tell(io: Io, globals: Globals, seeks: readonly Seek[]): void {
  if (globals.json) {
    for (const { topic, partition, from, to } of seeks) {
      io.stdout.write(jsonLine({ topic, partition, from, to }))
    }
    return
  }
  const rows = seeks.map(({ topic, partition, from, to }) => [topic, partition, from ?? '-', to])
  io.stdout.write(
    table(['TOPIC', 'PARTITION', 'CURRENT-OFFSET', 'NEW-OFFSET'], rows, io.stdout.columns),
  )
}

function isRead(group: string): CommandError {
  return new CommandError(`group ${group} has members: its offsets cannot be moved`, {
    code: 'NON_EMPTY_GROUP',
    exitCode: exitCodes.clusterError,
    why: ['stop its consumers first; to list them:'],
    tries: [`actorlog group describe ${shellWord(group)}`],
  })
}
