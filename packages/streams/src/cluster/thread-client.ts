// The client that the actors of one thread share. A client cannot cross threads, so each thread connects by itself.
import { type Bootstrap, Client, type ClientOptions } from '@actorlog/client'
import { ActorError, invalid, type Thread } from '@actorlog/runtime/actors'
import { RelayedSockets } from './socket-relay.ts'

/** The arguments with which a cluster's own client has connected. */
export interface ClusterConnection {
  readonly bootstrap: Bootstrap
  readonly options: ClientOptions
}

/** A connection as plain data. */
interface ClusterAccess extends ClusterConnection {
  /** The cluster has no port: only the main thread can open its sockets. */
  readonly isRelayed: boolean
}

const CLOSE_TIMEOUT = '1s'

const clients = new WeakMap<Thread, ThreadClient>()

/** What the threads of a system need to connect. */
export function accessOf(
  { bootstrap, options }: ClusterConnection,
  hasWorkers: boolean,
): ClusterAccess {
  const { doors, signal: _, ...plain } = options
  try {
    if (hasWorkers) structuredClone(plain)
  } catch (cause) {
    const text =
      'Each thread connects to the cluster by itself, so the options of Cluster.connect() must be plain data. Replace the function in them, such as a token provider, by its value, or use "workers: 0".'
    throw new ActorError('ACTOR_INVALID_ARGUMENT', text, { cause })
  }
  return { bootstrap, options: plain, isRelayed: doors?.sockets !== undefined }
}

/** The client of a thread; connects at the first call, and again after a failure to connect. */
export async function clientOf(thread: Thread): Promise<Client> {
  if (thread.data === undefined)
    throw invalid('Durable actors and processors need a cluster: System.start({ cluster }).')
  const client = clients.get(thread) ?? new ThreadClient(thread, thread.data as ClusterAccess)
  clients.set(thread, client)
  return client.get()
}

class ThreadClient {
  readonly #connect: () => Promise<Client>
  readonly #closed = new AbortController()
  #client: Promise<Client> | undefined

  constructor(thread: Thread, { bootstrap, options, isRelayed }: ClusterAccess) {
    const doors = isRelayed ? { sockets: new RelayedSockets(thread) } : {}
    const { signal } = this.#closed
    this.#connect = () => Client.connect(bootstrap, { ...options, doors, signal })
    thread.onClose(async () => {
      this.#closed.abort()
      await (await this.#client)?.close({ timeout: CLOSE_TIMEOUT })
    })
  }

  get(): Promise<Client> {
    this.#closed.signal.throwIfAborted()
    this.#client ??= this.#connect().catch((error: unknown) => {
      this.#client = undefined
      throw error
    })
    return this.#client
  }
}
