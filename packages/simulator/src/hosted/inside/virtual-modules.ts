// Replaces the Node modules that reach into the real world: programs get virtual versions of what they need, and an
// error with the name of anything else.
import childProcess from 'node:child_process'
import cluster from 'node:cluster'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'
import tls from 'node:tls'
import workerThreads from 'node:worker_threads'
import zlib from 'node:zlib'
import type { OutsideWorld } from './outside-world.ts'
import { type Destination, VirtualSocket } from './virtual-socket.ts'

/** Functions that would run on other threads, and complete in an unpredictable order. */
const COMPUTED = [
  'gzip',
  'gunzip',
  'deflate',
  'inflate',
  'deflateRaw',
  'inflateRaw',
  'unzip',
  'brotliCompress',
  'brotliDecompress',
] as const

const STARTING = ['spawn', 'spawnSync', 'exec', 'execSync', 'execFile', 'execFileSync', 'fork']

type Computed = (error: Error | null, result?: unknown) => void

/** Replaces the modules in this thread; must be called before the program is loaded. */
export function installModules(world: OutsideWorld): void {
  const connect = (...parameters: unknown[]): VirtualSocket => {
    const [to, connected] = destinationOf(parameters)
    return new VirtualSocket(world).connect(to, connected)
  }
  class Socket extends VirtualSocket {
    constructor() {
      super(world)
    }

    override connect(...parameters: unknown[]): this {
      return super.connect(...destinationOf(parameters))
    }
  }
  Object.assign(net, { connect, createConnection: connect, Socket, Stream: Socket })
  refuse(net, 'net', ['createServer', 'Server'])
  refuse(tls, 'tls', ['connect', 'createServer'])
  refuse(childProcess, 'child_process', [...STARTING, 'ChildProcess'])
  refuse(cluster, 'cluster', ['fork'])
  refuse(workerThreads, 'worker_threads', ['Worker'])
  for (const name of COMPUTED) Object.assign(zlib, { [name]: atOnce(name) })
  syncBuiltinESMExports()
}

/** `(options, connected)`, `(port, host, connected)`, `(port, connected)`. */
function destinationOf(
  parameters: unknown[],
): [to: Destination, connected: (() => void) | undefined] {
  const last = parameters.at(-1)
  const connected = typeof last === 'function' ? (last as () => void) : undefined
  const [first, second] = parameters
  if (typeof first === 'object' && first !== null) return [first, connected]
  const host = typeof second === 'string' ? { host: second } : {}
  return [{ port: first as number, ...host }, connected]
}

function refuse(module: object, name: string, functions: readonly string[]): void {
  for (const each of functions) {
    // Not an arrow function, so that `new` reaches the error too.
    function refused(): never {
      throw new Error(
        `${name}.${each} is not available to a simulated program; use \`actorlog chaos run\` for programs that need it`,
      )
    }
    Object.assign(module, { [each]: refused })
  }
}

/** Calls the synchronous variant, and passes the result to the callback. */
function atOnce(name: (typeof COMPUTED)[number]) {
  const compute = zlib[`${name}Sync`] as (input: unknown, options?: object) => Buffer
  return (input: unknown, ...rest: [Computed] | [object, Computed]): void => {
    const computed = rest.at(-1) as Computed
    const options = rest.length > 1 ? (rest[0] as object) : undefined
    try {
      process.nextTick(computed, null, compute(input, options))
    } catch (error) {
      process.nextTick(computed, error)
    }
  }
}
