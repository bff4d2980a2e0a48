// The stores of a run: the ids that the user's commands print, without those of earlier runs, and the calls that its
// receivers have got.

import { FIRST_NUMBER_MAX, type Plan } from '@actorlog/chaos/plan'
import {
  type ApplicationFinding,
  type FinalLogs,
  followStore,
  NO_TABLE,
  type RunWorld,
  type StoreReader,
} from '../index.ts'
import { type CommandLine, messageOf, type Receiver, type StoreDoors } from './doors.ts'
import type { RunDatabases } from './run-databases.ts'
import { storedTotal } from './stored-ids.ts'

/** More numbers than most runs use. */
const BLOCK = 10_000
/** Enough for the number at the end of an id. */
const DIGITS_MAX = 20

type StoresInWorld = Required<Pick<RunWorld, 'readTotal'>> &
  Pick<RunWorld, 'firstNumber' | 'tables'>

/** All stores of one run. */
export interface Stores {
  /** The variables with the URLs of the receivers. */
  readonly env: Readonly<Record<string, string>>
  /** The part of the run's world that reads them. */
  inWorld(): StoresInWorld
  /** What the receivers have noticed. */
  notes(): ApplicationFinding[]
  /** Reads them all. Unless it is the final read, a recent result may do. */
  copyTo(logs: FinalLogs, isFinal: boolean): Promise<void>
}

/** Starts the receivers, and reads what the others hold before the application starts. */
export async function openStores(
  { stores: plans = [], totals }: Pick<Plan, 'stores' | 'totals'>,
  doors: StoreDoors,
  databases?: RunDatabases,
): Promise<Stores> {
  const env: Record<string, string> = {}
  const readers = new Map<string, StoreReader>()
  const receivers: Receiver[] = []
  const used = new Set<number>()
  const use = (id: string): unknown =>
    used.add(Math.floor(Number(/\d+$/.exec(id.slice(-DIGITS_MAX))?.[0]) / BLOCK))
  const tables = databases?.tables
  for (const value of tables?.oldValues() ?? []) use(value)
  for (const plan of plans) {
    if ('receiver' in plan) {
      const receiver = await doors.startReceiver(plan.receiver)
      receivers.push(receiver)
      env[plan.receiver] = receiver.url
      readers.set(plan.name, async () => receiver.read())
      continue
    }
    const ids = (): Promise<readonly string[] | string> =>
      selectedBy(plan.name, plan.stored, databases, (all) => all) ??
      doors.printedIds(plan.name, plan.stored)
    const earlier = await ids()
    if (typeof earlier === 'string' && !NO_TABLE.test(earlier)) {
      readers.set(plan.name, async () => earlier)
      continue
    }
    const old = typeof earlier === 'string' ? [] : earlier
    for (const id of old) use(id)
    readers.set(plan.name, followStore(old, ids, doors.now))
  }
  const firstNumber = plans[0] || totals || tables ? freeNumber(used, doors) : undefined
  return {
    env,
    inWorld: () => ({
      firstNumber,
      readTotal: async (total) =>
        tables?.whyUnread(total) ??
        selectedBy(total.table ? 'its sum' : 'the total', total.command, databases, (all) =>
          storedTotal(all.join('\n')),
        ) ??
        doors.printedTotal(total.command),
      ...(tables && { tables }),
    }),
    notes: () => [
      ...receivers.flatMap(reusedKeys),
      ...(databases?.unsearched ?? []).map(unsearchedNote),
    ],
    copyTo: async (logs, isFinal) => {
      if (databases) Object.assign(logs, await databases.written(isFinal))
      const all = [...readers, ...(tables?.readers ?? [])]
      await Promise.all(all.map(async ([name, read]) => logs.setRows(name, await read(isFinal))))
    },
  }
}

function unsearchedNote(why: string): ApplicationFinding {
  const summary = `a database was not searched for dead letters: ${why}`
  const remedy = 'if a table holds dead letters, let the user of --database list and read it'
  const about = { check: 'output-missing', severity: 'note', blame: 'application' } as const
  return { ...about, summary, remedy, story: [], count: 1 }
}

function reusedKeys({ reused: story }: Receiver): ApplicationFinding[] {
  const summary = 'the receiver answered with 422, since an Idempotency-Key came with another body'
  const remedy = "make the key of the record's id, and send the same body each time"
  const about = { check: 'output-missing', severity: 'note', blame: 'application' } as const
  return story.length === 0 ? [] : [{ ...about, summary, remedy, story, count: story.length }]
}

/** At random, since the application may remember ids in tables that no command reads. */
function freeNumber(used: ReadonlySet<number>, doors: StoreDoors): number {
  const blocks = Array.from({ length: FIRST_NUMBER_MAX / BLOCK - 1 }, (_, at) => at + 1)
  const free = blocks.filter((block) => !used.has(block) && !used.has(block + 1))
  const choices = free.length > 0 ? free : blocks
  return (choices[doors.randomBelow(choices.length)] ?? 1) * BLOCK + 1
}

/** What `read` makes of the values of a query, or why those are unknown. Undefined if the command is no query. */
function selectedBy<Result>(
  name: string,
  command: CommandLine,
  databases: RunDatabases | undefined,
  read: (values: readonly string[]) => Result,
): Promise<Result | string> | undefined {
  return databases
    ?.select(command)
    ?.then(read)
    .catch((error: unknown) => `the query of ${name} gave no result: ${messageOf(error)}`)
}
