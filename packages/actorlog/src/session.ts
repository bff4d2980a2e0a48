// Connects a command to a cluster: at the given addresses, at those of the running cluster, or at Kafka's default
// port.

import type { Client } from '@actorlog/client'
import { startTimer } from '@actorlog/node-ports'
import { CommandError } from './command-error.ts'
import { expectRunning, findRunning } from './control/run-file.ts'
import { type Cutoff, withCutoff } from './cutoff.ts'
import { exitCodes } from './exit-codes.ts'
import type { Globals } from './globals.ts'
import type { Io } from './io.ts'
import { warner } from './output/warning.ts'

const standardAddress = 'localhost:9092'
const CONNECT_MS = 10_000
const GUESS_MS = 1_000
/** The time to receive acknowledgements, commit offsets and leave a group after the cutoff. */
const FINISH_MS = 3_000
/** The environment variables that other tools use for the same purpose. */
const variables = ['KAFKA_BOOTSTRAP_SERVERS', 'KAFKA_BROKERS', 'RPK_BROKERS', 'ACTORLOG_BROKERS']

/** The bootstrap addresses; undefined if none are given and no cluster is known to be running. */
async function bootstrapFor(io: Io, globals: Globals): Promise<string | undefined> {
  if (globals.brokers !== undefined) return globals.brokers
  // An explicitly named cluster takes precedence over the environment.
  if (globals.name !== undefined)
    return (await expectRunning(io.env, globals.name)).bootstrapServers
  for (const variable of variables) {
    const value = io.env[variable]
    if (value !== undefined && value !== '') return value
  }
  return (await findRunning(io.env, undefined))?.bootstrapServers
}

/** How a command uses its client. */
interface SessionOptions {
  /** How long to try Kafka's default port if no cluster is known. */
  readonly guessMs?: number
  /** The command watches the cutoff itself, and gets a moment to finish its requests. */
  readonly endsItself?: boolean
}

/**
 * Runs `use` with a connected client and always closes it. At Ctrl-C, or at the end of --timeout, the client is closed
 * under the command, which fails whatever it waits for.
 */
export async function withClient<T>(
  io: Io,
  globals: Globals,
  use: (client: Client, cutoff: Cutoff) => Promise<T>,
  { guessMs = GUESS_MS, endsItself = false }: SessionOptions = {},
): Promise<T> {
  const { Client, ActorlogError } = await import('@actorlog/client')
  const bootstrap = await bootstrapFor(io, globals)
  const timeout = Math.min(globals.timeoutMs, bootstrap === undefined ? guessMs : CONNECT_MS)
  return await withCutoff(io, globals.limitMs, async (cutoff) => {
    const options = {
      clientId: 'actorlog-cli',
      timeout,
      signal: io.interrupted,
      doors: { warn: warner(io, globals) },
    }
    const client = await Client.connect(bootstrap ?? standardAddress, options).catch(
      (cause: unknown) => {
        if (io.interrupted.aborted) throw cutoff.error('not connected yet, nothing was done')
        throw bootstrap === undefined ? nothingRuns(cause) : cause
      },
    )
    let cancelClose = (): void => {}
    cutoff.onReached(() => {
      cancelClose = startTimer(endsItself ? FINISH_MS : 0, () => {
        // The command reports the failure of its own requests.
        client.close({ timeout: 0 }).catch(() => {})
      })
    })
    try {
      return await use(client, cutoff)
    } catch (error) {
      const isCut = cutoff.isReached && error instanceof ActorlogError && error.code === 'CLOSED'
      throw isCut
        ? cutoff.error('the last request has no response, and may still take effect')
        : error
    } finally {
      cancelClose()
      await client.close(cutoff.isReached ? { timeout: 0 } : {})
    }
  })
}

function nothingRuns(cause: unknown): CommandError {
  return new CommandError(`no cluster is running, and no broker answers at ${standardAddress}`, {
    code: 'BROKER_UNREACHABLE',
    exitCode: exitCodes.unreachable,
    tries: ['actorlog start', 'actorlog topic list -b HOST:PORT'],
    cause,
  })
}
