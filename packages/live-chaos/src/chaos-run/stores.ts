// The stores of a run: the ids that the user's commands print, without those of earlier runs, and the calls that its
// receivers have got.

import { randomInt } from 'node:crypto'
import {
  type ApplicationFinding,
  type FinalLogs,
  type FoundStore,
  followStore,
  NO_TABLE,
  type StoreReader,
} from '@actorlog/chaos/application'
import { FIRST_NUMBER_MAX, type Plan, type TotalPlan } from '@actorlog/chaos/plan'
import type { Adopt, RunDatabases } from './database/run-databases.ts'
import { execute } from './expect-command.ts'
import type { CommandLine, Environment } from './process-system.ts'
import { type Receiver, startReceiver } from './receiver.ts'
import { messageOf, type RunContext, slept } from './run-context.ts'
import { storedIds, storedTotal } from './stored-ids.ts'

/** A query of a local database takes a fraction of this, also on a busy machine. */
const COMMAND_MS = 15_000
/** A million ids. */
const OUTPUT_CHARACTERS_MAX = 40_000_000
/** A database such as SQLite refuses a reader while it is written. */
const RETRY = { tries: 3, gapMs: 200 }
/** More numbers than most runs use. */
const BLOCK = 10_000
/** Enough for the number at the end of an id. */
const DIGITS_MAX = 20
/** In a pipeline or a script, a failed query need not change the exit code. */
const FAILURE = /^(\S+: )*(error|fatal|parse error|runtime error)\b|could not connect/im

type Context = Pick<RunContext, 'env' | 'signal' | 'now'> & {
  readonly databases?: Pick<RunDatabases, 'select' | 'oldValues' | 'finds'>
}

/** All stores of one run. */
export interface Stores {
  /** The variables with the URLs of the receivers. */
  readonly env: Environment
  /** Undefined if there is no store and no total. */
  readonly firstNumber: number | undefined
  /** What the command of a total prints now; a text is the reason why that is unknown. */
  readTotal(total: TotalPlan): Promise<number | string>
  /** Reads a store that was found in a database from now on. */
  readonly adopt: Adopt
  /** What the receivers have noticed. */
  notes(): ApplicationFinding[]
  /** Reads them all. Unless it is the final read, a recent result may do. */
  copyTo(logs: FinalLogs, isFinal: boolean): Promise<void>
}

/** Starts the receivers, and reads what the others hold before the application starts. */
export async function openStores(
  { stores: plans = [], totals }: Pick<Plan, 'stores' | 'totals'>,
  context: Context,
): Promise<Stores> {
  const env: Record<string, string> = {}
  const readers = new Map<string, StoreReader>()
  const receivers: Receiver[] = []
  const used = new Set<number>()
  const use = (id: string): unknown =>
    used.add(Math.floor(Number(/\d+$/.exec(id.slice(-DIGITS_MAX))?.[0]) / BLOCK))
  for (const value of context.databases?.oldValues() ?? []) use(value)
  for (const plan of plans) {
    if ('receiver' in plan) {
      const receiver = await startReceiver(context.env[plan.receiver], context.now, context.signal)
      receivers.push(receiver)
      env[plan.receiver] = receiver.url
      readers.set(plan.name, async () => receiver.read())
      continue
    }
    const ids = (): Promise<readonly string[] | string> =>
      selectedBy(plan.name, plan.stored, context, (all) => all) ??
      printedBy(plan.name, plan.stored, context, storedIds)
    const earlier = await ids()
    if (typeof earlier === 'string' && !NO_TABLE.test(earlier)) {
      readers.set(plan.name, async () => earlier)
      continue
    }
    const old = typeof earlier === 'string' ? [] : earlier
    for (const id of old) use(id)
    readers.set(plan.name, followStore(old, ids, context.now))
  }
  return {
    env,
    firstNumber: plans[0] || totals || context.databases?.finds ? freeNumber(used) : undefined,
    readTotal: ({ command }) =>
      selectedBy('the total', command, context, (all) => storedTotal(all.join('\n'))) ??
      printedBy('the total', command, context, storedTotal),
    adopt: (store, isOld) => {
      const own = lastingIds(store, isOld)
      const ids = async (): Promise<readonly string[] | string> =>
        (await selectedBy(store.name, store.query, context, own)) ?? []
      readers.set(store.name, followStore([], ids, context.now))
    },
    notes: () => receivers.flatMap(reusedKeys),
    copyTo: async (logs, isFinal) => {
      await Promise.all(
        [...readers].map(async ([name, read]) => logs.setRows(name, await read(isFinal))),
      )
    },
  }
}

function reusedKeys({ reused: story }: Receiver): ApplicationFinding[] {
  const summary = 'the receiver answered with 422, since an Idempotency-Key came with another body'
  const remedy = "make the key of the record's id, and send the same body each time"
  const about = { check: 'output-missing', severity: 'note', blame: 'application' } as const
  return story.length === 0 ? [] : [{ ...about, summary, remedy, story, count: story.length }]
}

/** At random, since the application may remember ids in tables that no command reads. */
function freeNumber(used: ReadonlySet<number>): number {
  const blocks = Array.from({ length: FIRST_NUMBER_MAX / BLOCK - 1 }, (_, at) => at + 1)
  const free = blocks.filter((block) => !used.has(block) && !used.has(block + 1))
  const choices = free.length > 0 ? free : blocks
  return (choices[randomInt(choices.length)] ?? 1) * BLOCK + 1
}

/**
 * A filter for the ids of this run in a table that was found. It throws while an id is gone that the table has had:
 * nobody has said that its rows are meant to stay, so a missing one proves nothing.
 */
function lastingIds(
  { sources }: FoundStore,
  isOld: (id: string) => boolean,
): (all: readonly string[]) => readonly string[] {
  const seen = new Set<string>()
  // The text around an id may be edited.
  const isExact = sources.every(({ place }) => place.form !== 'within')
  return (all) => {
    const ids = all.filter((id) => !isOld(id))
    for (const id of isExact ? ids : []) seen.add(id)
    const gone = seen.size - new Set(ids).size
    if (gone <= 0) return ids
    throw new Error(
      `${gone} of its ids were deleted during the run, so a missing one proves nothing; if the application empties the table when it starts, turn that off, and if it cleans the table up, give the other options of the plan by hand`,
    )
  }
}

/** What `read` makes of the values of a query, or why those are unknown. Undefined if the command is no query. */
function selectedBy<Result>(
  name: string,
  command: CommandLine,
  { databases }: Context,
  read: (values: readonly string[]) => Result,
): Promise<Result | string> | undefined {
  return databases
    ?.select(command)
    ?.then(read)
    .catch((error: unknown) => `the query of ${name} gave no result: ${messageOf(error)}`)
}

/** What `read` makes of the output of a command, or why that is unknown. */
async function printedBy<Result>(
  name: string,
  command: CommandLine,
  context: Context,
  read: (output: string, command: string) => Result,
): Promise<Result | string> {
  try {
    for (let tries = 1; ; tries++) {
      const limits = { ms: COMMAND_MS, characters: OUTPUT_CHARACTERS_MAX }
      const { exit, output, stdout, stderr } = await execute(command, context, limits)
      if (exit.code === 0 && !FAILURE.test(stderr)) return read(stdout, [command].flat().join(' '))
      const said = stderr.split(/\r?\n/).filter((line) => line.trim() !== '')
      const cause =
        said.findLast((line) => /error|fatal/i.test(line)) ?? said.at(-1) ?? output.at(-1)
      if (tries === RETRY.tries || !(await slept(RETRY.gapMs, context.signal)))
        throw new Error(
          [exit.code === 0 ? 'it failed' : `it ${exit.text}`, cause ?? []].flat().join(': '),
        )
    }
  } catch (error) {
    return `the command of ${name} gave no result: ${messageOf(error)}`
  }
}
