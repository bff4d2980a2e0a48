// The first actor of a worker thread. It joins the thread's endpoint to the rings, and is the parent of all others.
import type { Actor, MessageOf, Signal } from '../actor.ts'
import type { Context } from '../context.ts'
import { routerCodec } from '../generated/router.codec.ts'
import { type ActorKind, type AnyKind, actorKind } from '../kinds.ts'
import { cell, guardian } from './cell.ts'
import type { AnyDefinition } from './definition.ts'
import { Endpoint, type EndpointOptions } from './endpoint.ts'
import { type EarlierDeaths, FatalCalls } from './fatal-calls.ts'
import { withDeadline } from './handler-deadline.ts'
import { Host, type SpawnOrder } from './host.ts'
import { DefinitionLoader } from './load-definition.ts'
import type { Route } from './peers.ts'
import type { RouterProtocol } from './router.protocol.ts'

/** What a worker thread needs to join its system. */
export interface RouterProps extends EndpointOptions {
  readonly index: number
  readonly generation: number
  readonly main: Route
  /** The actors of the thread's previous start. */
  readonly actors: readonly SpawnOrder[]
  /** The URL of tsx's loader, if the main thread runs under it. */
  readonly tsx: string | undefined
  readonly deaths: EarlierDeaths | undefined
}

class Router implements Actor<RouterProtocol> {
  readonly #props: RouterProps
  readonly #endpoint: Endpoint

  constructor(props: RouterProps) {
    this.#props = props
    this.#endpoint = new Endpoint(props.index, props)
    this.#endpoint.fatalCalls = props.deaths && new FatalCalls(props.deaths)
  }

  receive(message: MessageOf<RouterProtocol>): void {
    this.#endpoint.peers.arrived(message)
  }

  signal(signal: Signal<RouterProtocol>, context: Context<RouterProtocol>): void {
    if (signal.type !== 'started') return
    const endpoint = this.#endpoint
    const { index, generation, main, actors, tsx } = this.#props
    endpoint.peers.attach({
      from: index,
      generation,
      tell: (router, chunk) => context.tell(router, chunk),
      publish: () => context.publish(),
    })
    endpoint.peers.up(main)
    const loader = new DefinitionLoader(tsx)
    // A short `handlerTimeout` is not meant for a module that is compiled as it loads.
    const handlerTimeoutMs = Math.max(endpoint.handlerTimeoutMs, endpoint.askTimeoutMs)
    const load = (order: SpawnOrder): Promise<AnyDefinition> =>
      withDeadline(
        { asks: endpoint.asks, handlerTimeoutMs },
        `import ${order.module}`,
        loader.load(order),
      )
    const host = new Host(endpoint, {
      spawnGuardian: (props) => context.spawn(guardian, props),
      stop: (ref) => context.stop(ref),
    })
    endpoint.serve('spawn', (_, order: SpawnOrder) => host.spawn(order, load(order)))
    endpoint.serve('up', (_, route: Route) => endpoint.peers.up(route))
    endpoint.serve('down', (_, thread: number, start: number, reason: string) =>
      endpoint.threadDown(thread, start, reason),
    )
    endpoint.onClose(flushOutput)
    for (const order of actors) host.respawn(order, load(order))
  }
}

/** A worker's output goes through the main thread; what is still buffered when the worker ends is lost. */
async function flushOutput(): Promise<void> {
  for (const stream of [process.stdout, process.stderr])
    await new Promise((resolve) => stream.write('', resolve))
}

/** The kind of the routers. */
export const router: ActorKind<RouterProtocol, RouterProps> = actorKind<
  RouterProtocol,
  RouterProps
>({
  name: 'router',
  codec: routerCodec,
  create: (props) => new Router(props),
  // A chunk must never be dropped; the senders' windows bound their number.
  mailbox: { capacity: Number.POSITIVE_INFINITY },
  supervision: { onFailure: 'escalate' },
})

/** The kinds of every worker thread. */
export const kinds: readonly AnyKind[] = [router, guardian, cell]
