// The world of an application in a live run: real time, TCP, and the user's command as a group of processes.

import { HARNESS_CLIENT_ID } from '@actorlog/chaos/application'
import { Connections } from '@actorlog/chaos/clients'
import type { ApplicationProcess, ApplicationWorld, ProcessEvents } from '@actorlog/chaos/runner'
import { nodeDoors } from '@actorlog/client'
import { tlsClientSockets } from '@actorlog/node-ports'
import type { Peer } from '@actorlog/ports'
import { RandomKey } from '@actorlog/runtime'
import { listeningPort, ownerOfPort } from './connection-owner.ts'
import { outputTail, readLines } from './output-tail.ts'
import { ProcessGroup } from './process-group.ts'
import { type CommandLine, type Environment, processSystem } from './process-system.ts'
import type { RunCluster } from './run-cluster.ts'

const OWNERS_MAX = 10_000
/** Success, and an end by SIGINT, SIGKILL or SIGTERM as a shell or a JVM reports it. */
const STOP_CODES = [0, 130, 137, 143]

/** How the application is run. */
export interface CommandOptions {
  /** Asked at each start. */
  readonly startOf: (
    slot: number,
    application: string | undefined,
  ) => { readonly command: CommandLine; readonly env: Environment }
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
  const missingSignals = { ...(await processSystem()).missingSignals }
  const cannotPause = (why: string): void => {
    missingSignals.SIGSTOP = why
  }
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
    launch: (slot, events, application) => launch(options, slot, application, events, cannotPause),
  }
}

async function launch(
  { startOf, copyOutput }: CommandOptions,
  slot: number,
  application: string | undefined,
  events: ProcessEvents,
  cannotPause: (why: string) => void,
): Promise<ApplicationProcess> {
  const { command, env } = startOf(slot, application)
  const group = await ProcessGroup.start(command, {
    env: { ...env, ACTORLOG_INSTANCE: String(slot + 1) },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  if (group.whyNoPause !== undefined) cannotPause(group.whyNoPause)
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
    group.signal('SIGCONT')
  }
  void group.exited.then(async ({ code, text }) => {
    clearTimeout(pause)
    events.exited({
      isFailure: code !== 0,
      isCrash: !STOP_CODES.includes(code),
      text,
      output: await tail(),
    })
  })
  return {
    owns: (peer) => ownerOf(peer) !== undefined,
    kill: () => {
      group.signal('SIGKILL')
      return group.exited
    },
    pause: (ms, peer) => {
      group.signal('SIGSTOP', peer && ownerOf(peer))
      clearTimeout(pause)
      pause = setTimeout(resume, ms)
    },
    resume,
    listensAt: () => listeningPort(group.child.pid ?? 0),
    stop: (graceMs) => group.stop(graceMs),
  }
}
