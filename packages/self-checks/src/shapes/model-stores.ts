// The model's backend behind the doors through which a live run reads tables, commands and receivers.
import type { Plan } from '@actorlog/chaos/plan'
import {
  type DatabaseDoor,
  type DatabaseDoors,
  type GivenDatabase,
  openStores,
  RunDatabases,
  type StoreDoors,
  type Stores,
} from '@actorlog/chaos-run/stores'
import type { ModelBackend } from './model-backend.ts'
import type { Order } from './model-client.ts'
import { INVOICES } from './request.ts'

/** What the command of a store or a total takes. */
const COMMAND_MS = 30
/** As on a server, the application may commit between two queries. */
const QUERY_MS = 1

/** Virtual time. */
export interface Clock {
  now(): number
  sleep(ms: number): Promise<unknown>
}

/** The database speaks SQLite, and has a proxy as a server would, unless `hasProxy` is false. */
export async function openModelStores(
  plan: Plan,
  backend: ModelBackend,
  clock: Clock,
  hasProxy = true,
): Promise<Stores> {
  const rowsOf = async (command: unknown): Promise<readonly Order[]> => {
    await clock.sleep(COMMAND_MS)
    return command === INVOICES ? [...backend.invoices.values()] : backend.effects
  }
  const doors: StoreDoors & DatabaseDoors = {
    now: clock.now,
    shellWord: (word) => `'${word}'`,
    randomBelow: () => 0,
    open: (given) => doorOf(given, backend, clock),
    startReceiver: async () => ({ url: '', read: () => backend.calls, reused: [] }),
    printedIds: async (_name, command) => (await rowsOf(command)).map(({ id }) => id),
    printedTotal: async (command) =>
      (await rowsOf(command)).reduce((sum, { amount }) => sum + amount, 0),
  }
  const given = (plan.databases ?? []).map(
    ({ env = '' }): GivenDatabase => ({
      ...{ name: env, address: { dialect: 'sqlite', paths: ['model.db'] } },
      ...(hasProxy && { proxy: env }),
    }),
  )
  const databases = new RunDatabases(given, plan, doors)
  await databases.open()
  return await openStores(plan, doors, databases)
}

function doorOf(given: GivenDatabase, { database }: ModelBackend, clock: Clock): DatabaseDoor {
  let last: Promise<unknown> = Promise.resolve()
  return {
    ...{ name: given.name, address: given.address, now: clock.now },
    read: (work) => {
      const result = last.then(() =>
        work((sql) => clock.sleep(QUERY_MS).then(() => database.select(sql))),
      )
      last = result.catch(() => {})
      return result
    },
  }
}
