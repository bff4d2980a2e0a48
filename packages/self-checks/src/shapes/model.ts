// The model of one run: starts the processes of a shape, and counts what really became of their inputs.

import type { ProcessEvents } from '@actorlog/chaos-run/runner'
import type { SimWorld } from '@actorlog/simulator/parts'
import { leaderLogs } from '@actorlog/simulator/parts'
import { LibraryService } from './library-service.ts'
import { ModelBackend } from './model-backend.ts'
import { type Fetched, ModelClient } from './model-client.ts'
import { type Connect, ModelConnections } from './model-connections.ts'
import { ModelDatabase } from './model-database.ts'
import { failureSchemaOf, orderIn } from './model-letters.ts'
import { ModelProcess } from './model-process.ts'
import { hasTopicBetween, inputTopicsOf, ModelService } from './model-service.ts'
import { schemaOf } from './model-tables.ts'
import { damagesOf, doubledAmong, harmed, type Outcome } from './outcome.ts'
import type { Shape } from './shape.ts'
import { topicsOf } from './topic-names.ts'

export const FIRST_PORT = 8_000
/** For new processes to work off what was left: more than a session, which an old member may still have. */
const REST_MS = { look: 1_000, quiet: 5_000, max: 90_000 }

/** One start of a program. */
export interface Start {
  readonly role: string | undefined
  readonly slot: number
  readonly events?: ProcessEvents
  connect(process: ModelProcess): ReturnType<Connect>
}

/** One shape in one world. */
export class Model {
  readonly backend: ModelBackend
  readonly #shape: Shape
  readonly #world: SimWorld
  /** The programs whose last process stands still. */
  readonly #still = new Set<string | undefined>()
  /** The programs and slots that have had a process. */
  readonly #started = new Set<string>()
  #keys = 0
  #starts = 0

  constructor(shape: Shape, world: SimWorld) {
    this.#shape = shape
    this.#world = world
    this.backend = new ModelBackend(
      new ModelDatabase([...schemaOf(shape), ...failureSchemaOf(shape)]),
    )
  }

  start({ role, slot, events, connect }: Start, shape: Shape = this.#shape): ModelProcess {
    const world = this.#world
    const process = new ModelProcess(world, events)
    // SQLite reads the real clock, which is forbidden within an event of the simulation, so it runs between two.
    const between = (due: () => void): void => {
      queueMicrotask(due)
      world.system.interrupt()
    }
    const later = (ms: number, due: () => void): void =>
      void world.later(ms, shape.tables === 'none' ? due : () => between(due))
    const service = new (shape.library === 'none' ? ModelService : LibraryService)(shape, {
      ...{ process, role, backend: this.backend, port: FIRST_PORT + slot },
      connections: new ModelConnections(process, shape, () => connect(process), later),
      isFirstStart: ++this.#starts === 1,
      isRestart: this.#started.has(`${role} ${slot}`),
      newKey: () => `key-${++this.#keys}`,
      coordinatorFound: (group, broker) => world.cluster.coordinatorIs(group, broker),
      standsStill: () => this.#still.add(role),
    })
    this.#still.delete(role)
    this.#started.add(`${role} ${slot}`)
    process.run(() => service.start())
    return process
  }

  /** After the run: a process without faults finishes the work that is left, so that only real losses count. */
  async outcome(): Promise<Outcome> {
    const [shape, { backend }] = [this.#shape, this]
    const stoodStill = this.#still.size > 0
    const connect: Start['connect'] =
      () =>
      (_type, _bytes, { pass }) =>
        pass()
    const prompt: Shape = {
      ...shape,
      ...(shape.bug === 'wipes' && { bug: 'none' }),
      ...{ onDuplicate: 'work', startMs: 0, workMs: 0, flushMs: 0 },
      ...{ slowness: 1, backlogMs: 0, leaseMs: 0, idleExitMs: 0 },
    }
    const process = this.start({ role: undefined, slot: 0, connect }, prompt)
    const client = new ModelClient(process)
    const read = async (topic: string): Promise<Fetched[]> =>
      shape.library === 'none' ? await recordsOf(client, topic) : committedIn(this.#world, topic)
    const fed: Fetched[] = []
    for (const topic of inputTopicsOf(shape)) fed.push(...(await read(topic)))
    const passed = hasTopicBetween(shape) ? await read(topicsOf(shape).between) : []
    const inputs = new Set([...idsOf([...fed, ...passed]), ...backend.accepted])
    const idsByKey = new Map(fed.map(({ key, order }) => [key, order.id]))
    const isSent = shape.output === 'topic' || shape.output === 'outbox'
    const endMs = process.nowMs + REST_MS.max
    for (let last = { lost: -1, atMs: 0 }; ; await process.sleep(REST_MS.look)) {
      const sent = idsOf(isSent ? await read(topicsOf(shape).output) : [])
      const dead = shape.onFailure === 'exit' ? [] : await read(topicsOf(shape).deadLetters)
      const deadLetters = new Set([
        ...dead.map(({ order }) => orderIn(shape, order).id),
        ...backend.database.idsOf('letter'),
        ...backend.failedWork,
      ])
      const damages = damagesOf(shape, backend, inputs, sent, deadLetters)
      const lost = harmed(damages, 'lost', 'unfinished', 'wrong-sum')
      if (lost !== last.lost || process.joining > 0) last = { lost, atMs: process.nowMs }
      if (lost > 0 && process.nowMs < Math.min(endMs, last.atMs + REST_MS.quiet)) continue
      const doubled = harmed(damages, 'doubled')
      const stayedDisconnected = backend.untriedInputs > 0
      return {
        inputs: inputs.size,
        lost,
        doubled,
        doubledByFeed: doubledAmong(damages, idsOf(fed)),
        stoodStill,
        stayedDisconnected,
        deadLetters,
        damages,
        idsByKey,
      }
    }
  }
}

function idsOf(records: readonly Fetched[]): string[] {
  return records.map(({ order }) => order.id)
}

/** The model's own client knows no transactions. */
function committedIn(world: SimWorld, topic: string): Fetched[] {
  return leaderLogs(world, new Set([topic]), []).all.flatMap(({ records }) =>
    records.map(({ text, offset }) => ({
      order: JSON.parse(text?.value ?? ''),
      key: text?.key ?? '',
      offset,
    })),
  )
}

async function recordsOf(client: ModelClient, topic: string): Promise<Fetched[]> {
  const all: Fetched[] = []
  const count = await client.partitionCountOf(topic)
  for (let partition = 0; partition < count; partition++)
    for (let from = 0; ;) {
      const records = await client.fetch(topic, partition, from)
      if (records?.length === 0) break
      all.push(...(records ?? []))
      from = (records?.at(-1)?.offset ?? from - 1) + 1
    }
  return all
}
