// The one actor of the core on a worker thread. It joins the thread's endpoint to the others, and gets no messages.

import { assert } from '@actorlog/assert'
import type { Actor, Signal } from '../../actor.ts'
import type { Context } from '../../context.ts'
import { type ActorKind, type AnyKind, actorKind } from '../../kinds.ts'
// biome-ignore lint/style/noRestrictedImports: a worker thread opens its doors here.
import { nodeActorDoors } from '../../threads/node-actor-doors.ts'
import { releaseOutput } from '../../threads/output.ts'
import { PollLoop } from '../../threads/poll-loop.ts'
import type { EarlierDeaths } from '../definitions/fatal-calls.ts'
import { contentsOf } from '../definitions/plain-module.ts'
import { Importer } from '../imports/importer.ts'
import { DefinitionLoader, moduleUrlOf } from '../imports/load-definition.ts'
import { plainSourceOf, type Source } from '../imports/source.ts'
import { Host, type SpawnOrder } from '../life/host.ts'
import { type Kept, restore } from '../life/kept.ts'
import { sleep } from '../scheduling/time-limit.ts'
import { Endpoint, type EndpointOptions } from '../thread/endpoint.ts'
import * as onDemand from '../thread/on-demand.ts'
import { reportUntracedErrors } from '../thread/stray-errors.ts'
import type { Route } from '../transport/frame-link.ts'
import type { Packed } from '../values/packed.ts'
import { serveReadings } from '../view/thread-reader.ts'
import { serveClosing } from './closing/thread-closing.ts'
import * as pools from './pools/on-demand.ts'
import type { PoolThreadProps } from './pools/thread-end.ts'

const IDLE_POLL_MS = 2

/** What a worker thread needs to join its system. */
export interface RouterProps extends EndpointOptions {
  readonly index: number
  /** The state word on which this thread sleeps. */
  readonly word: Int32Array
  readonly main: Route
  /** The actors of the thread's previous start. */
  readonly actors: readonly SpawnOrder[]
  /** What else that start has left with the main thread. */
  readonly kept: readonly Kept[]
  /** What it imports at once. Actors with other definitions wait for the main thread's order. */
  readonly imports: readonly Source[]
  /** The URL of tsx's loader, if the main thread runs under it. */
  readonly tsx: string | undefined
  readonly deaths: EarlierDeaths | undefined
  /** Undefined unless a pool has the thread for itself. */
  readonly pool: PoolThreadProps | undefined
}

class Router implements Actor<object> {
  readonly #props: RouterProps
  readonly #endpoint: Endpoint

  constructor(props: RouterProps) {
    this.#props = props
    this.#endpoint = new Endpoint(props.index, props, nodeActorDoors())
    this.#endpoint.fatalCalls =
      props.deaths && new onDemand.FatalCalls(this.#endpoint.doors, props.deaths)
  }

  receive(): void {}

  signal(signal: Signal<object>, context: Context<object>): void {
    if (signal.type !== 'started') return
    const endpoint = this.#endpoint
    const { peers } = endpoint
    const { word, main, actors, imports, tsx, pool } = this.#props
    peers.loop = new PollLoop(word, endpoint.poll)
    endpoint.runQueue.beat = () => context.publish()
    peers.up(main)
    // What finished handlers have sent still leaves at `process.exit` and after an uncaught error.
    process.on('exit', () => peers.flush())
    const host = new Host(endpoint, context.random, {
      moduleOf: moduleUrlOf,
      load: (wanted) => importer.loadUnlisted(wanted),
    })
    serveClosing(host)
    serveReadings(host)
    reportUntracedErrors(endpoint, host)
    const loader = new DefinitionLoader(tsx, endpoint.userServices, this.#props.interceptorSources)
    const importer: Importer = new Importer(host, loader)
    serveSpawns(host, importer)
    endpoint.serve('contents', async (_, module: string) =>
      contentsOf(await importer.loadInTime(plainSourceOf(module))),
    )
    endpoint.serve('checkExport', async (_, source: Source, signature: string | undefined) => {
      await importer.loadExport(source, signature)
    })
    if (pool !== undefined) pools.servePoolThread(host, pool)
    endpoint.serve('retire', () => retire(host))
    endpoint.serve('up', (_, route: Route) => peers.up(route))
    endpoint.serve('down', (_, thread: number, generation: number, reason: string) =>
      peers.down(thread, generation, reason),
    )
    endpoint.serve('flushOutput', releaseOutput)
    endpoint.onClose(async () => releaseOutput())
    // The loader of a bundle stores V8's code for later threads.
    endpoint.onClose(async () => Reflect.get(globalThis, Symbol.for('actorlog.keep'))?.())
    for (const order of actors) importer.respawn(order, pool?.isFresh !== true)
    for (const source of imports) void importer.load(source)
    for (const record of this.#props.kept) restore(host, record)
  }
}

/** Joins each order with the latest template of its definition: see `spawn-orders.ts`. */
function serveSpawns(host: Host, importer: Importer): void {
  const { endpoint } = host
  const templates = new Map<string, SpawnOrder>()
  endpoint.serve('spawnTemplate', (_, it: SpawnOrder) => void templates.set(it.address.name, it))
  endpoint.serve('spawn', (_, name: string, id: string, key: string, input: Packed) => {
    const template = templates.get(name)
    assert(template !== undefined, 'a template comes before its first spawn')
    const address = { ...template.address, id, targets: [{ worker: endpoint.index, key }] }
    const order = { ...template, key, address, input }
    return host.spawn(order, importer.loadGiven(order))
  })
}

/** Ends the thread when its actors have nothing left to do. The main thread limits that time. */
async function retire(host: Host): Promise<void> {
  host.leavePools()
  do await sleep(host.endpoint.doors, IDLE_POLL_MS)
  while (!host.isIdle)
  await host.endpoint.userServices.close()
  process.exit()
}

/** The kind of the routers. */
export const router: ActorKind<object, RouterProps> = actorKind<object, RouterProps>({
  name: 'router',
  create: (props) => new Router(props),
  supervision: { onFailure: 'escalate' },
})

/** The kinds of every worker thread. */
export const kinds: readonly AnyKind[] = [router]
