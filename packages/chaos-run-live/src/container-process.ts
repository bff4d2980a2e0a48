// One start of an application in a container. The user's command only starts the container: `docker compose up` may
// outlive it, and `docker run -d` ends before it. So the container gets the signals, and its end is the application's.

import { setTimeout as delay } from 'node:timers/promises'
import type { Container, Docker } from './docker.ts'
import type { Exit, ProcessGroup } from './process-group.ts'
import { messageOf, slept } from './run-context.ts'

const LOOK_MS = 200
/** For the command to print the container's last lines, and to end by itself. */
const COMMAND_END_MS = 2_000
/** For the engine to stop a container, and to remove a container of `--rm`. */
const REMOVAL_MS = 30_000

/** The container that a command is going to start. */
export interface ContainerStart {
  readonly docker: Docker
  readonly name: string
  /** The stopped container that had the name before the command ran. */
  readonly earlier: Container | undefined
  /** The container cannot be controlled, so the run must end. */
  failed(reason: string): void
}

/** Has the methods of a `ProcessGroup` that faults use. */
export class ContainerProcess {
  /** Resolves when the container and the command have ended, and the name is free for the next start. */
  readonly exited: Promise<Exit>
  readonly #start: ContainerStart
  readonly #command: ProcessGroup
  readonly #found: Promise<Container | undefined>
  /** Aborts when a signal has failed, so that the container's end is not awaited. */
  readonly #uncontrolled = new AbortController()
  #container: Container | undefined
  #commandExit: Exit | undefined
  #isPaused = false
  #isEnding = false
  #hasEnded = false

  constructor(command: ProcessGroup, start: ContainerStart) {
    this.#start = start
    this.#command = command
    void command.exited.then((exit) => {
      this.#commandExit = exit
    })
    this.#found = this.#awaitStart()
    this.exited = this.#awaitEnd().catch((error: unknown) => {
      start.failed(`the container ${start.name} may still be running: ${messageOf(error)}`)
      return command.stop(COMMAND_END_MS)
    })
  }

  signal(signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    if (signal === 'SIGCONT') return this.#setPaused(false)
    if (this.#container === undefined) return void this.#signalOnceFound(signal)
    if (signal === 'SIGSTOP') return this.#setPaused(true)
    this.#setPaused(false)
    this.#send('kill')
  }

  /** The container's own stop signal, and SIGKILL after `graceMs`. */
  async stop(graceMs: number): Promise<Exit> {
    this.#isEnding = true
    if (this.#container === undefined) await this.#command.stop(COMMAND_END_MS)
    await Promise.allSettled([this.#found])
    this.#setPaused(false)
    this.#send('kill', '--signal', this.#container?.Config.StopSignal || 'SIGTERM')
    const timer = setTimeout(() => this.#send('kill'), graceMs)
    return await this.exited.finally(() => clearTimeout(timer))
  }

  /** The application may get to work between two looks for its container. */
  async #signalOnceFound(signal: 'SIGKILL' | 'SIGSTOP'): Promise<void> {
    const { docker, name, failed } = this.#start
    if (this.#hasEnded) return
    // `exited` reports an engine that cannot be asked.
    const now = await docker.find(name).catch(() => undefined)
    if (now?.State.Running) {
      this.#container = now
      return this.signal(signal)
    }
    if (!this.#isEnding) failed(notStarted(name))
    await this.stop(0)
  }

  /** `docker kill --signal STOP` would reach only the container's first process. */
  #setPaused(isPaused: boolean): void {
    if (isPaused !== this.#isPaused) this.#send(isPaused ? 'pause' : 'unpause')
    this.#isPaused = isPaused
  }

  #send(...words: readonly string[]): void {
    if (this.#container === undefined || this.#hasEnded) return
    const why = this.#start.docker.runSync([...words, this.#container.Id])
    if (why !== undefined) void this.#failUnlessEnded(why)
  }

  /** A signal also fails if the container has just ended by itself. */
  async #failUnlessEnded(why: string): Promise<void> {
    await delay(COMMAND_END_MS)
    if (this.#hasEnded) return
    this.#start.failed(`the container ${this.#start.name} did not get its signal: ${why}`)
    this.#uncontrolled.abort()
  }

  /** Undefined if the command has ended, and no start of the container was seen. */
  async #awaitStart(): Promise<Container | undefined> {
    const { docker, name, earlier } = this.#start
    for (; ; await delay(LOOK_MS)) {
      const isLast = this.#commandExit !== undefined
      const now = await docker.find(name)
      // A container that was only created has the year 1 there.
      const startedAt = now?.State.StartedAt ?? ''
      if (Date.parse(startedAt) > 0 && startedAt !== earlier?.State.StartedAt) this.#container = now
      if (this.#container !== undefined || isLast) return this.#container
    }
  }

  async #awaitEnd(): Promise<Exit> {
    const { docker, name, earlier, failed } = this.#start
    const container = await this.#found
    const release = container && docker.killAtExit(container.Id)
    try {
      // Of a container that is gone already, only the command knows the code.
      const code =
        container &&
        (await docker.exitCodeOf(container.Id, this.#uncontrolled.signal).catch(() => undefined))
      this.#hasEnded = true
      await this.#expectStopped()
      const exit = await this.#endCommand()
      // A container of `--rm` that fails at once may never be seen. That is a failure of the application.
      if (container === undefined && !this.#isEnding && (earlier || exit.code === 0))
        failed(earlier ? notStartedAgain(name, exit) : notStarted(name))
      return code === undefined ? exit : { code, text: `exited with code ${code}` }
    } finally {
      release?.()
    }
  }

  /** At SIGTERM, Compose would also stop the containers that the application needs after its restart. */
  async #endCommand(): Promise<Exit> {
    const timer = setTimeout(() => this.#command.signal('SIGKILL'), COMMAND_END_MS)
    return await this.#command.exited.finally(() => clearTimeout(timer))
  }

  /** A restart policy may have started the container again, and `--rm` frees its name only after its end. */
  async #expectStopped(): Promise<void> {
    const { docker, name } = this.#start
    const late = AbortSignal.timeout(REMOVAL_MS)
    let why = ''
    do {
      const now = await docker.find(name)
      if (now === undefined || !(now.State.Running || now.HostConfig.AutoRemove)) return
      const words = now.State.Running ? ['stop', '-t', '0'] : ['rm']
      why = await docker.run([...words, now.Id]).then(() => 'it does not stop', messageOf)
    } while (await slept(LOOK_MS, late))
    throw new Error(why)
  }
}

function notStarted(name: string): string {
  return `the command has started no container ${name}; --container needs the name that docker ps shows, and a container with another name may still be running`
}

function notStartedAgain(name: string, { text }: Exit): string {
  return `the command ${text} without starting the container ${name}, which exists already; docker run needs --rm, after: docker rm ${name}`
}
