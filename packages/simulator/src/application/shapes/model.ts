// The model of one run: starts the processes of a shape, and counts what really became of their inputs.
import type { ProcessEvents } from '@actorlog/chaos/runner'
import type { SimWorld } from '../../world/sim-world.ts'
import { ModelBackend } from './model-backend.ts'
import { ModelClient } from './model-client.ts'
import { type Connect, ModelConnections } from './model-connections.ts'
import { ModelProcess } from './model-process.ts'
import { ModelService, TOPICS } from './model-service.ts'
import type { Shape } from './shape.ts'

export const FIRST_PORT = 8_000
/** For new processes to work off what was left: more than a session, which an old member may still have. */
const REST_MS = { look: 1_000, quiet: 5_000, max: 90_000 }

/** What no further time can mend. */
export interface Outcome {
  readonly inputs: number
  readonly lost: number
  readonly doubled: number
  /** The last process of a program had stopped working. */
  readonly stoodStill: boolean
}

/** One start of a program. */
export interface Start {
  readonly role: string | undefined
  readonly slot: number
  readonly events?: ProcessEvents
  connect(process: ModelProcess): ReturnType<Connect>
}

/** One shape in one world. */
export class Model {
  readonly backend: ModelBackend = new ModelBackend()
  readonly #shape: Shape
  readonly #world: SimWorld
  /** The programs whose last process stands still. */
  readonly #still = new Set<string | undefined>()
  #keys = 0

  constructor(shape: Shape, world: SimWorld) {
    this.#shape = shape
    this.#world = world
  }

  start({ role, slot, events, connect }: Start, shape: Shape = this.#shape): ModelProcess {
    const world = this.#world
    const process = new ModelProcess(world, events)
    const later = (ms: number, due: () => void): void => void world.later(ms, due)
    const service = new ModelService(shape, {
      ...{ process, role, backend: this.backend, port: FIRST_PORT + slot },
      connections: new ModelConnections(process, shape, () => connect(process), later),
      newKey: () => `key-${++this.#keys}`,
      coordinatorFound: (group, broker) => world.cluster.coordinatorIs(group, broker),
      standsStill: () => this.#still.add(role),
    })
    this.#still.delete(role)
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
    const process = this.start({ role: undefined, slot: 0, connect }, { ...shape, startMs: 0 })
    const client = new ModelClient(process)
    const fed = shape.input === 'topic' ? await idsOf(client, TOPICS.input) : []
    const inputs = new Set([...fed, ...backend.accepted])
    const isSent = shape.output === 'topic' || shape.output === 'outbox'
    const endMs = process.nowMs + REST_MS.max
    for (let last = { lost: -1, atMs: 0 }; ; await process.sleep(REST_MS.look)) {
      const sent = new Set(isSent ? await idsOf(client, TOPICS.output) : [])
      const done = new Set(backend.effects.map(({ id }) => id))
      const isDone = (id: string): boolean =>
        (!isSent || sent.has(id)) &&
        (shape.output === 'topic' || done.has(id)) &&
        (shape.layout !== 'pipeline' || backend.invoices.has(id))
      const lost = [...new Set([...inputs, ...done])].filter((id) => !isDone(id)).length
      if (lost !== last.lost || process.joining > 0) last = { lost, atMs: process.nowMs }
      if (lost > 0 && process.nowMs < Math.min(endMs, last.atMs + REST_MS.quiet)) continue
      const doubled = shape.output === 'none' ? 0 : backend.effects.length - done.size
      return { inputs: inputs.size, lost, doubled, stoodStill }
    }
  }
}

async function idsOf(client: ModelClient, topic: string): Promise<string[]> {
  const ids: string[] = []
  const count = await client.partitionCountOf(topic)
  for (let partition = 0; partition < count; partition++)
    for (let from = 0; ; ) {
      const records = await client.fetch(topic, partition, from)
      if (records?.length === 0) break
      for (const { order } of records ?? []) ids.push(order.id)
      from = (records?.at(-1)?.offset ?? from - 1) + 1
    }
  return ids
}
