// Connects a command to a cluster: at the given addresses, at those of the running cluster, or at Kafka's default
// port.

import type { Client } from '@actorlog/client'
import { startTimer } from '@actorlog/io-node'
import { propertiesInVariables } from '@actorlog/listeners/clients'
import { mayBeOutage, outagesText } from '@actorlog/operations'
import { CommandError } from './command-error.ts'
import type { ClientSettings } from './connection/client-settings.ts'
import { expectRunning, findProjectLife } from './control/find-running.ts'
import type { RunFile } from './control/run-file.ts'
import { type Cutoff, withCutoff } from './cutoff.ts'
import { exitCodes } from './exit-codes.ts'
import type { Globals } from './globals.ts'
import { harmOf } from './harm.ts'
import type { Io } from './io.ts'
import { claimsOfOtherProjects, type FoundLife, notRunning, stateText } from './life/find-life.ts'
import { confirmed } from './output/confirmed.ts'
import { warner } from './output/warning.ts'
import { expectOwnInVariables, variableOf } from './project/inherited-variables.ts'
import { namingFile } from './project/project-name.ts'

const standardAddress = 'localhost:9092'
const CONNECT_MS = 10_000
const GUESS_MS = 1_000
/** The time to receive acknowledgements, commit offsets and leave a group after the cutoff. */
const FINISH_MS = 3_000
/** The time to find out what is unavailable, when a command is about to time out or has done so. */
const OUTAGES_MS = 1_000
/** The environment variables that other tools use for the same purpose. */
const variables = ['KAFKA_BOOTSTRAP_SERVERS', 'KAFKA_BROKERS', 'RPK_BROKERS', 'ACTORLOG_BROKERS']
const BOOTSTRAP_PROPERTY = /^(bootstrap|metadata\.broker)/

interface Target extends ClientSettings {
  /** Set if the command talks to a local cluster with that cluster's own credentials. */
  readonly run?: RunFile
  /** The local cluster that is meant, if it does not serve at the moment. */
  readonly awaited?: FoundLife | undefined
  /** The variable that gave the addresses. */
  readonly variable?: string | undefined
  /** That of the local cluster that was chosen. */
  readonly name?: string
}

/** Whether the client's properties may name brokers other than those of the running cluster. */
export function mayNameOtherBrokers({ client: { file, properties } }: Globals): boolean {
  return file !== undefined || properties.some((it) => BOOTSTRAP_PROPERTY.test(it))
}

/** The strongest variable that names brokers. */
export function brokersVariable(env: Io['env']): string | undefined {
  return variables.find((name) => env[name])
}

/** The addresses that the environment names, as it does under `exec`. */
export function brokersInVariables(env: Io['env']): string | undefined {
  return variables.map((name) => env[name]).find(Boolean)
}

/** The addresses and settings of the command's client; no addresses if none are given and no cluster runs. */
async function settingsFor(io: Io, globals: Globals): Promise<Target> {
  const warn = warner(io, globals)
  const read = async (defaults: RunFile['clientProperties']): Promise<ClientSettings> => {
    const { file, properties, tls } = globals.client
    if (file === undefined && properties.length === 0 && !tls && defaults === undefined) {
      return { bootstrap: undefined, client: {}, producer: {}, consumer: {} }
    }
    const { clientSettings } = await import('./connection/client-settings.ts')
    return await clientSettings(globals.client, defaults ?? {}, warn)
  }
  const { file, properties, tls } = globals.client
  const hasOwn =
    file !== undefined || tls || properties.some((it) => /^(sasl|ssl|security)\./.test(it))
  // A cluster's own credentials go only to the addresses in its run file.
  const of = async (run: RunFile): Promise<Target> => {
    const { name, clientProperties, clientServers, bootstrapServers } = run
    // Somebody who brings credentials means the listener for clients, not the one for our commands.
    if (clientServers !== undefined && hasOwn)
      return { ...(await read(undefined)), bootstrap: bootstrapServers, name }
    const bootstrap = clientServers ?? bootstrapServers
    return { ...(await read(clientProperties)), bootstrap, name, run }
  }
  if (globals.brokers !== undefined)
    return { ...(await read(undefined)), bootstrap: globals.brokers }
  // An explicitly named cluster takes precedence over the environment.
  if (globals.name !== undefined) return await of(await expectRunning(io, globals.name))
  const own = mayNameOtherBrokers(globals) ? await read(undefined) : undefined
  if (own?.bootstrap !== undefined) {
    const isTyped = properties.some((it) => BOOTSTRAP_PROPERTY.test(it))
    return { ...own, variable: isTyped ? undefined : variableOf(io, 'commandConfig') }
  }
  const variable = brokersVariable(io.env)
  if (variable !== undefined) {
    await expectOwnInVariables(io, variable)
    // Credentials in the environment go only to the addresses in it.
    const beside = propertiesInVariables(io.env)
    const settings = beside === undefined && own !== undefined ? own : await read(beside)
    return { ...settings, bootstrap: io.env[variable], variable }
  }
  const naming = await namingFile(io)
  const life = await findProjectLife(io, naming)
  if (life?.run !== undefined) return await of(life.run)
  // Whatever listens on Kafka's default port is not the cluster that the project names, and may be another project's.
  if (naming !== undefined || claimsOfOtherProjects(io.env).length > 0)
    throw notRunning(io.env, life)
  return { ...(own ?? (await read(undefined))), bootstrap: undefined, awaited: life }
}

/** Like `settingsFor`; a command that deletes names its cluster, or is refused. */
async function targetFor(io: Io, globals: Globals): Promise<Target> {
  const target = await settingsFor(io, globals)
  if (harmOf(io.command?.()) !== 'deletes') return target
  const { announceDeletion } = await import('./project/deletion-target.ts')
  const { name, bootstrap, variable } = target
  await announceDeletion(io, { name, address: bootstrap ?? standardAddress, variable })
  return target
}

/** The answer to a question holds for the cluster that was named before it, whatever starts or stops meanwhile. */
const confirmedTargets = new WeakMap<Globals, Target>()

/** `confirmed`, for a command that has not connected yet. */
export async function confirmedOnCluster(
  io: Io,
  globals: Globals,
  isSure: boolean,
  what: string,
): Promise<boolean> {
  if (!isSure && io.stdin.isTTY === true)
    confirmedTargets.set(globals, await targetFor(io, globals))
  return await confirmed(io, isSure, what)
}

/** Makes the properties for producers and consumers count, over the defaults of the command's own flags. */
function applyProperties(client: Client, settings: ClientSettings): void {
  const producer = client.producer.bind(client)
  const consumer = client.consumer.bind(client)
  client.producer = (options) => producer({ ...options, ...settings.producer })
  client.consumer = (options) => consumer({ ...options, ...settings.consumer })
}

/** The requests that change nothing. */
const READING_API =
  /^(List|Metadata|ApiVersions|FindCoordinator|Fetch|OffsetFetch|OffsetForLeaderEpoch|ReadShareGroupState)|Describe/

/** Makes another client of the same cluster, which the caller closes. */
type Connect = (options: NonNullable<Parameters<typeof Client.connect>[1]>) => Promise<Client>

/** How a command uses its client. */
interface SessionOptions {
  /** How long to try Kafka's default port if no cluster is known. */
  readonly guessMs?: number
  /** How long to try the addresses that are known. */
  readonly connectMs?: number
  /** The command watches the cutoff itself, and gets a moment to finish its requests. */
  readonly endsItself?: boolean
}

/**
 * Runs `use` with a connected client and always closes it. At Ctrl-C, or at the end of --timeout, the client is closed
 * under the command, which fails whatever it waits for. `run` is the file of the local cluster that was connected to.
 */
export async function withClient<T>(
  io: Io,
  globals: Globals,
  use: (
    client: Client,
    cutoff: Cutoff,
    run: RunFile | undefined,
    connect: Connect,
    settings: ClientSettings,
  ) => Promise<T>,
  { guessMs = GUESS_MS, connectMs = CONNECT_MS, endsItself = false }: SessionOptions = {},
): Promise<T> {
  const { Client, ActorlogError } = await import('@actorlog/client')
  const settings = confirmedTargets.get(globals) ?? (await targetFor(io, globals))
  const { bootstrap } = settings
  const timeout = Math.min(globals.timeoutMs, bootstrap === undefined ? guessMs : connectMs)
  return await withCutoff(io, globals.limitMs, async (cutoff) => {
    let hasSentChange = false
    const onRequest = (api: string): void => {
      hasSentChange ||= !READING_API.test(api)
    }
    const options = {
      onRequest,
      clientId: 'actorlog-cli',
      isTraced: false,
      timeout,
      signal: io.interrupted,
      doors: { warn: clientWarner(io, globals) },
      ...settings.client,
    }
    const client = await Client.connect(bootstrap ?? standardAddress, options).catch(
      (cause: unknown) => {
        if (io.interrupted.aborted) throw cutoff.error('not connected yet, nothing was done')
        const isRefused = cause instanceof ActorlogError && !cause.retriable
        throw bootstrap === undefined && !isRefused ? nothingRuns(cause, settings.awaited) : cause
      },
    )
    applyProperties(client, settings)
    let isAbandoned = false
    let cancelClose = (): void => {}
    cutoff.onReached(() => {
      cancelClose = startTimer(endsItself ? FINISH_MS : 0, () => {
        isAbandoned = true
        // The command reports the failure of its own requests.
        client.close({ timeout: 0 }).catch(() => {})
      })
    })
    const outages = outageSearch(cutoff, (timeout) => outagesText(client.admin, timeout))
    try {
      const result = await use(
        client,
        cutoff,
        settings.run,
        async (own) => {
          const other = await Client.connect(bootstrap ?? standardAddress, {
            isTraced: false,
            onRequest,
            ...own,
            ...settings.client,
          })
          applyProperties(other, settings)
          return other
        },
        settings,
      )
      if (isAbandoned && endsItself) {
        warner(io, globals)('no response to the last requests: offsets may not have been committed')
      }
      return result
    } catch (error) {
      const isCut = cutoff.isReached && error instanceof ActorlogError && error.code === 'CLOSED'
      const effect = hasSentChange ? ', and may still take effect' : ''
      const failure = isCut ? cutoff.error(`the last request has no response${effect}`) : error
      const isOutage = cutoff.isTimedOut || (error instanceof ActorlogError && mayBeOutage(error))
      throw isOutage ? await outages.explain(failure) : failure
    } finally {
      outages.cancel()
      cancelClose()
      await client.close(cutoff.isReached ? { timeout: 0 } : {})
    }
  })
}

interface OutageSearch {
  /** The same error, reported with what is unavailable. */
  explain(error: unknown): Promise<unknown>
  cancel(): void
}

/** Calls `find` at most once: for an error, or ahead of the cutoff, so that the explanation takes no time after it. */
export function outageSearch(
  cutoff: Cutoff,
  find: (timeoutMs: number) => Promise<string | undefined>,
): OutageSearch {
  let outages: Promise<string | undefined> | undefined
  const aheadMs = Math.min(OUTAGES_MS, Math.floor(cutoff.remainingMs / 2))
  const begin = (): void => {
    outages ??= find(Math.floor(aheadMs * 0.9))
  }
  const beginsInMs = cutoff.remainingMs - aheadMs
  return {
    cancel: beginsInMs === Infinity ? () => {} : startTimer(beginsInMs, begin),
    async explain(error) {
      if (!cutoff.isReached) begin()
      const found = await outages
      return found ? (await import('./output/error-report.ts')).withCause(error, found) : error
    },
  }
}

/** Leaves out retries: a command that runs out of them fails. */
function clientWarner(io: Io, globals: Globals): (message: string, code?: string) => void {
  const warn = warner(io, globals)
  return (message, code) => {
    if (code !== 'ACTORLOG_RETRY') warn(message)
  }
}

function nothingRuns(cause: unknown, awaited: FoundLife | undefined): CommandError {
  const state = awaited === undefined ? 'no cluster is running' : stateText(awaited)
  return new CommandError(`${state}, and no broker answers at ${standardAddress}`, {
    code: 'BROKER_UNREACHABLE',
    exitCode: exitCodes.unreachable,
    tries: [awaited ? 'actorlog wait ready' : 'actorlog start', 'actorlog topic list -b HOST:PORT'],
    cause,
  })
}
