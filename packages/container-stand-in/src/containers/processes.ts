// The commands that run in a container: its own command, its health check, and those of `execInContainer`.
import { randomBytes } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { EngineError, LimitError, Refusal } from '../decisions/errors.ts'
import { type Health, healthAfter } from '../decisions/life-cycle.ts'
import { EXECS_KEPT, PROCESSES_MAX } from '../decisions/limits.ts'
import type { ExecSpec, HealthCheck, ProcessSpec } from '../decisions/requests.ts'
import { runWithin, runWords } from '../shell/interpreter.ts'
import { Exit, newScope, type Process } from '../shell/process.ts'
import type { Container } from './container.ts'
import { machineOf } from './machine.ts'

const NOT_FOUND = 127
const KILLED = 137

/** Takes what a command writes to stdout (1) and stderr (2). */
export type Output = (stream: 1 | 2, data: string | Uint8Array) => void

/** A command of `execInContainer`. */
export interface Exec {
  readonly spec: ExecSpec
  isStarted: boolean
  exitCode: number | undefined
}

/** All commands end when the container stops. */
export class Processes {
  readonly execs: Map<string, Exec> = new Map()
  health: Health | undefined
  readonly #container: Container
  readonly #running = new Set<Promise<number>>()
  #life = new AbortController()

  constructor(container: Container) {
    this.#container = container
  }

  /** Runs the container's own command, and resolves to its exit code. */
  start(): Promise<number> {
    const container = this.#container
    const { spec, log, service } = container
    const { healthCheck } = spec
    this.#life = new AbortController()
    setMaxListeners(0, this.#life.signal)
    const process = this.#process(spec, (stream, data) => log.write(stream, data))
    if (healthCheck !== undefined) void this.spawn(process, () => this.#checkHealth(healthCheck))
    let skipped: Refusal | undefined
    const skip = (refusal: Refusal): number => {
      // A line after the launch works on the service, and the script must not take that work for done.
      if (service.isLaunched) {
        process.stderr(`${container.fail(refusal)}\n`)
        return NOT_FOUND
      }
      skipped = refusal
      container.warn(`a line of the start script has no effect here: it needs ${refusal.subject}`)
      return 0
    }
    return this.spawn(process, async () => {
      const code = await runWords(spec.words, { ...process, skip })
      // A script that starts no service was there for the lines that were skipped.
      if (skipped !== undefined && !service.isLaunched) throw skipped
      return code
    })
  }

  async stop(): Promise<void> {
    this.#life.abort(new Exit(KILLED))
    await Promise.all(this.#running)
  }

  createExec(spec: ExecSpec): string {
    this.#expectRunning()
    const id = randomBytes(32).toString('hex')
    this.execs.set(id, { spec, isStarted: false, exitCode: undefined })
    for (const [old, { isStarted, exitCode }] of this.execs) {
      if (this.execs.size <= EXECS_KEPT) break
      if (!isStarted || exitCode !== undefined) this.execs.delete(old)
    }
    return id
  }

  /** Throws at once if the command cannot begin. `open` is called otherwise, and gives the command its output. */
  startExec(exec: Exec, open: () => Promise<Output>): Promise<void> {
    this.#expectRunning()
    if (exec.isStarted) throw new EngineError(409, 'the exec command has already run')
    let output: Output | undefined
    const process = this.#process(exec.spec, (stream, data) => {
      if (exec.spec.isAttached[stream]) output?.(stream, data)
    })
    const done = this.spawn(process, async () => {
      exec.isStarted = true
      output = await open()
      return await runWords(exec.spec.words, process)
    })
    return done.then((code) => {
      exec.exitCode = code
    })
  }

  /** The result never rejects: a failure becomes a line on stderr, an exit code, and a part of the report. */
  spawn({ stderr }: Process, run: () => Promise<number>): Promise<number> {
    if (this.#running.size >= PROCESSES_MAX)
      throw new LimitError(PROCESSES_MAX, 'commands at once in a container')
    const done: Promise<number> = run()
      .catch((error: unknown) => {
        if (error instanceof Exit) return error.code
        stderr(`${this.#container.fail(error)}\n`)
        return error instanceof Refusal ? NOT_FOUND : 1
      })
      // Stderr itself may be over its limit. The report has the failure by then.
      .catch(() => 1)
      .finally(() => this.#running.delete(done))
    this.#running.add(done)
    return done
  }

  #expectRunning(): void {
    const { id, status, lastFailure } = this.#container
    if (status !== 'running')
      throw new EngineError(
        409,
        `container ${id} is ${status === 'paused' ? 'paused' : 'not running'}${lastFailure && `: ${lastFailure}`}`,
      )
  }

  #process({ env, workingDir }: ProcessSpec, output: Output): Process {
    const { spec, hostname } = this.#container
    return {
      machine: machineOf(this.#container),
      scope: newScope({ HOSTNAME: hostname, ...spec.env, ...env }, workingDir || spec.workingDir),
      stdin: undefined,
      stdout: (data) => output(1, data),
      stderr: (data) => output(2, data),
      signal: this.#life.signal,
      depth: 0,
    }
  }

  async #checkHealth({
    words,
    intervalMs,
    timeoutMs,
    startPeriodMs,
    retries,
    startIntervalMs,
  }: HealthCheck): Promise<never> {
    const {
      engine: { changes },
      spec,
      service,
    } = this.#container
    const process = this.#process(spec, () => {})
    const began = performance.now()
    this.health = { status: 'starting', failures: 0 }
    try {
      // The first check need not wait for its interval once the service is ready.
      await changes.until(() => service.ports.size || undefined, process.signal, intervalMs)
      for (;;) {
        const exitCode = await runWithin(timeoutMs, words, process)
        const isInStartPeriod = performance.now() - began < Math.max(startPeriodMs, intervalMs)
        this.health = healthAfter(this.health, { exitCode, isInStartPeriod, retries })
        const isStarting =
          this.health.status === 'starting' && performance.now() - began < startPeriodMs
        await changes.sleep(isStarting ? startIntervalMs : intervalMs, process.signal, false)
      }
    } finally {
      this.health = { ...this.health, status: 'unhealthy' }
    }
  }
}
