// A user's command with everything that it starts. Whatever ends this program, no process of the group stays behind.

import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:os'
import { spawnCodeOf } from '@actorlog/io-node'
import { NotStartedError } from './not-started-error.ts'
import {
  type CommandLine,
  type ProcessOptions,
  type ProcessTree,
  processSystem,
  type Signal,
} from './process-system.ts'

/** How a process ended. */
export interface Exit {
  /** As a shell reports it: 128 plus the number of a signal. */
  readonly code: number
  /** `exited with code 1`, `was ended by SIGSEGV`. */
  readonly text: string
}

/** A running command. */
export class ProcessGroup {
  readonly child: ChildProcess
  /** Resolves when the command has ended; the rest of its group is killed then. */
  readonly exited: Promise<Exit>
  readonly #tree: ProcessTree
  #hasExited = false
  /** While the group is asked to stop: ends the wait for the processes that the command has started. */
  #graceOver: AbortSignal | undefined

  /** Rejects with a NotStartedError if the command cannot be started. */
  static async start(command: CommandLine, options: ProcessOptions): Promise<ProcessGroup> {
    const system = await processSystem()
    try {
      const tree = system.spawn(command, options)
      await once(tree.child, 'spawn')
      return new ProcessGroup(tree)
    } catch (cause) {
      if (cause instanceof NotStartedError) throw cause
      const [program = ''] = [command].flat()
      const isDenied = spawnCodeOf(cause, program, options.env['PATH']) === 'EACCES'
      throw new NotStartedError(program, cause, isDenied ? 'not executable' : undefined)
    }
  }

  private constructor(tree: ProcessTree) {
    const { child } = tree
    this.child = child
    this.#tree = tree
    const kill = (): void => this.signal('SIGKILL')
    process.on('exit', kill)
    this.exited = new Promise((resolve) => {
      child.once('exit', async (code, signal) => {
        // A shell or `npm start` ends at SIGTERM before its children have; the pipes close when they all have.
        const isPiped = child.stdout !== null
        if (isPiped && this.#graceOver !== undefined)
          await Promise.allSettled([once(child, 'close', { signal: this.#graceOver })])
        kill()
        this.#hasExited = true
        process.off('exit', kill)
        tree.release()
        resolve(exitOf(code, signal))
      })
    })
  }

  /** Why it cannot be paused, on a system where other commands can. */
  get whyNoPause(): string | undefined {
    return this.#tree.whyNoPause
  }

  /** Signals every process of the group, or only `member`. */
  signal(signal: Signal, member?: number): void {
    if (!this.#hasExited) this.#tree.signal(signal, member)
  }

  /** SIGTERM, and SIGKILL after `graceMs`; where SIGTERM is missing, a kill at once. */
  async stop(graceMs: number): Promise<Exit> {
    this.signal('SIGCONT')
    this.signal('SIGTERM')
    const grace = new AbortController()
    this.#graceOver = grace.signal
    const timer = setTimeout(() => {
      this.signal('SIGKILL')
      grace.abort()
    }, graceMs)
    try {
      return await this.exited
    } finally {
      clearTimeout(timer)
    }
  }
}

function exitOf(code: number | null, signal: NodeJS.Signals | null): Exit {
  if (signal === null) return { code: code ?? 1, text: `exited with code ${code}` }
  return { code: 128 + constants.signals[signal], text: `was ended by ${signal}` }
}
