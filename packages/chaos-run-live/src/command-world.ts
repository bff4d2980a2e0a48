// The world of an application in a live run: real time, TCP, and the user's command as a group of processes.

import { Connections } from '@actorlog/chaos/clients'
import { HARNESS_CLIENT_ID } from '@actorlog/chaos-run'
import type {
  ApplicationProcess,
  ApplicationWorld,
  ProcessEvents,
} from '@actorlog/chaos-run/runner'
import { nodeDoors } from '@actorlog/client'
import type { Peer } from '@actorlog/io-interfaces'
import { tlsClientSockets } from '@actorlog/io-node'
import { RandomKey } from '@actorlog/runtime'
import { listeningPort, ownerOfPort, programsOf, usesTcp } from './connection-owner.ts'
import { ContainerProcess } from './container-process.ts'
import { Docker, isEngineClient } from './docker.ts'
import { outputTail, readLines } from './output-tail.ts'
import { ProcessGroup } from './process-group.ts'
import { type CommandLine, type Environment, processSystem } from './process-system.ts'
import type { RunCluster } from './run-cluster.ts'
import { messageOf } from './run-context.ts'

const OWNERS_MAX = 10_000
/** Success, and an end by SIGINT, SIGKILL or SIGTERM as a shell or a JVM reports it. */
const STOP_CODES = [0, 130, 137, 143]

/** How the application is run. */
export interface CommandOptions {
  /** Asked at each start. */
  readonly startOf: (
    slot: number,
    application: string | undefined,
  ) => {
    readonly command: CommandLine
    readonly env: Environment
    readonly container?: string | undefined
  }
  /** Every application runs in a container, so this system's own signals do not matter. */
  readonly hasOnlyContainers: boolean
  /** The run has a single process. */
  readonly isAlone: boolean
  /** A program that the run has not started, such as a sidecar, can know the brokers' address. */
  readonly hasFixedPort?: boolean
  readonly giveUp: (reason: string) => void
  readonly seed: string
  /** Ms since the start of the run. */
  readonly now: () => number
  /** Cancels the timers that are left. */
  readonly signal: AbortSignal
  /** Receives what it writes. */
  readonly copyOutput: ((text: string) => void) | undefined
}

/** The world around this command and cluster. */
export async function commandWorld(
  cluster: RunCluster,
  options: CommandOptions,
): Promise<ApplicationWorld> {
  const { now, signal } = options
  const { brokers } = await cluster.admin.describeCluster({ signal })
  const bootstrap = new Map(brokers.map(({ id, host, port }) => [id, { host, port }]))
  const { ca, env } = cluster
  const doors = { ...nodeDoors(), ...(ca !== undefined && { sockets: tlsClientSockets({ ca }) }) }
  const { KAFKA_SASL_USERNAME: username, KAFKA_SASL_PASSWORD: password } = env
  const login = username && password ? { username, password } : undefined
  const parts = { doors, bootstrap, login, clientId: HARNESS_CLIENT_ID, sent: () => {} }
  const missingSignals = {
    ...(!options.hasOnlyContainers && (await processSystem()).missingSignals),
  }
  const cannotPause = (why: string): void => {
    missingSignals.SIGSTOP = why
  }
  // The applications whose command uses TCP itself, which the client of a container's engine does not.
  const reached = new Set<string | undefined>()
  let clients = 0
  return {
    get nowMs() {
      return now()
    },
    later: (ms, due) => {
      const cancel = (): void => {
        signal.removeEventListener('abort', cancel)
        stop()
      }
      const stop = doors.timer(ms, () => {
        cancel()
        due()
      })
      signal.addEventListener('abort', cancel)
      return cancel
    },
    random: (key) => RandomKey.ofSeed(options.seed).child(key).stream(),
    openClient: () => {
      const caller = new Connections({ ...parts, dialect: 'newest' })
      return { client: ++clients, doors, caller, onCrash: () => {} }
    },
    missingSignals,
    giveUp: options.giveUp,
    launch: (slot, events, application) =>
      launch(options, slot, application, events, cannotPause, reached),
  }
}

async function launch(
  { startOf, copyOutput, giveUp, isAlone, hasFixedPort }: CommandOptions,
  slot: number,
  application: string | undefined,
  events: ProcessEvents,
  cannotPause: (why: string) => void,
  reached: Set<string | undefined>,
): Promise<ApplicationProcess> {
  const { command, env, container: name } = startOf(slot, application)
  const docker = new Docker(env)
  const earlier =
    name === undefined
      ? undefined
      : await docker.find(name).catch((error: unknown) => {
          giveUp(`the container ${name} cannot be started: ${messageOf(error)}`)
          throw error
        })
  const group = await ProcessGroup.start(command, {
    env: { ...env, ACTORLOG_INSTANCE: String(slot + 1) },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const container =
    name === undefined
      ? undefined
      : new ContainerProcess(group, { docker, name, earlier, failed: giveUp })
  const target = container ?? group
  if (!container && group.whyNoPause !== undefined) cannotPause(group.whyNoPause)
  const tail = outputTail(group.child, application === undefined ? copyOutput : undefined)
  readLines(group.child, (line) => {
    events.printed(line)
    if (application !== undefined) copyOutput?.(`${application} | ${line}\n`)
  })
  const owners = new Map<number, number | undefined>()
  const ownerOf = ({ port }: Peer): number | undefined => {
    if (owners.size >= OWNERS_MAX) owners.clear()
    if (!owners.has(port)) owners.set(port, ownerOfPort(port, group.child.pid ?? 0))
    return owners.get(port)
  }
  let pause: NodeJS.Timeout | undefined
  const resume = (): void => {
    clearTimeout(pause)
    target.signal('SIGCONT')
  }
  void target.exited.then(async ({ code, text }) => {
    clearTimeout(pause)
    events.exited({
      isFailure: code !== 0,
      isCrash: !STOP_CODES.includes(code),
      text,
      output: await tail(),
    })
  })
  let runsEngineClient = !container && isEngineClient([command].flat()[0] ?? '')
  return {
    // The processes of a container may belong to another user, or to a virtual machine.
    owns: (peer) => (container ? isAlone : ownerOf(peer) !== undefined),
    kill: () => {
      if (!container && !runsEngineClient && !reached.has(application)) {
        // The connections to the brokers may be those of a sidecar. The pause keeps the moment of the crash.
        const isWindows = process.platform === 'win32'
        if (!isWindows) group.signal('SIGSTOP')
        if (isWindows ? hasFixedPort : usesTcp(group.child.pid ?? 0)) reached.add(application)
        else if (!isWindows)
          runsEngineClient = programsOf(group.child.pid ?? 0).some(isEngineClient)
      }
      target.signal('SIGKILL')
      return target.exited
    },
    killed: () =>
      reached.has(application) ? 'application' : runsEngineClient ? 'engine-client' : 'unknown',
    pause: (ms, peer) => {
      if (container) container.signal('SIGSTOP')
      else group.signal('SIGSTOP', peer && ownerOf(peer))
      clearTimeout(pause)
      pause = setTimeout(resume, ms)
    },
    resume,
    listensAt: () => listeningPort(group.child.pid ?? 0),
    stop: (graceMs) => target.stop(graceMs),
  }
}
