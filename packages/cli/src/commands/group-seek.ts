// `actorlog group seek`: moves the committed offsets of a group. Without --execute, it only previews them.

import {
  type Chosen,
  expectOwnOffsets,
  type Goal,
  type Seek,
  seekGroup,
} from '@actorlog/operations/groups'
import { jsonLine, shellWord } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, type Globals, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { countCell, table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { offsetsCsv } from '../partitions/offsets-file.ts'
import { type GoalFlags, goalOf } from '../partitions/seek-goal.ts'

type Options = GoalFlags & {
  readonly topics?: string
  readonly topic: readonly string[]
  readonly partitions?: string
  readonly export?: true
  readonly execute?: true
  readonly dryRun?: true
}

export function groupSeekCommand(io: Io): Command {
  return withGlobals(
    command(
      'seek',
      "move a group's committed offsets; only a preview without --execute",
      ({ execute }) => (execute ? 'deletes' : undefined),
    ),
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
      await withPartialAnswer(io, globals, async (client, partial) => {
        const executes = options.execute === true && options.dryRun !== true
        // To save the offsets does no harm, and needs no leader.
        if (executes || goal.kind !== 'current')
          await expectOwnOffsets(client, group, chosen?.keys(), { timeout })
        const request = { group, goal, chosen, only: numbersIn(options.partitions), executes }
        const seeks = await seekGroup(client.admin, request, { timeout, partial, warn })
        if (options.export)
          io.stdout.write(offsetsCsv(seeks.map((it) => ({ ...it, offset: it.to }))))
        else tell(io, globals, seeks)
        if (!executes && !globals.quiet) {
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
    for (const number of numbers ?? []) before?.push(number)
    chosen.set(name, numbers && before)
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

function tell(io: Io, globals: Globals, seeks: readonly Seek[]): void {
  const rows = seeks.map((it) => [
    ...[it.topic, it.partition, it.from ?? '-', it.to],
    ...[it.skipped, it.readAgain].map((count) => countCell(count, it.isUpperBound && count !== 0n)),
  ])
  const heads = ['TOPIC', 'PARTITION', 'CURRENT-OFFSET', 'NEW-OFFSET', 'SKIPPED', 'READ-AGAIN']
  io.stdout.write(
    globals.json ? seeks.map((it) => jsonLine(it)).join('') : table(heads, rows, io.stdout.columns),
  )
}
