// The user's `docker` command, with the engine and the context that their variables choose.

import { spawn, spawnSync } from 'node:child_process'
import { execute } from './expect-command.ts'
import type { Environment } from './process-system.ts'

/** An engine that takes longer has stopped answering. */
const COMMAND_MS = 30_000
/** The longest delay of a timer. */
const WAIT_MS = 2 ** 31 - 1
const OUTPUT_CHARACTERS_MAX = 4_000_000
/** Waits until its stdin closes, as it does even if this process is killed, and then kills the container. */
const WATCHDOG = 'read line; docker unpause "$0"; docker kill "$0"'

/** Whether a program only asks an engine to run containers. */
export function isEngineClient(program: string): boolean {
  return /(^|[\\/])(docker|podman|nerdctl)(-compose)?(\.exe)?$/i.test(program)
}

/** The fields of `docker container inspect` that a run needs. */
export interface Container {
  readonly Id: string
  /** A paused or restarting container counts as running. */
  readonly State: {
    readonly Running: boolean
    readonly StartedAt: string
  }
  readonly Config: { readonly StopSignal?: string }
  readonly HostConfig: { readonly AutoRemove: boolean }
}

/** No interruption ends its commands, since the container must be stopped after an interruption too. */
export class Docker {
  readonly #env: Environment

  constructor(env: Environment) {
    this.#env = env
  }

  /** Undefined if no container has just this name. Rejects if the engine cannot be asked. */
  async find(name: string): Promise<Container | undefined> {
    // `inspect` alone would take a name such as `db` for the beginning of another container's id.
    const filter = `name=^/?${name.replaceAll('.', '\\.')}$`
    const listed = (): Promise<string> => this.run(['ps', '-aq', '--no-trunc', '--filter', filter])
    const id = await listed()
    if (id === '') return undefined
    try {
      return JSON.parse(await this.run(['container', 'inspect', id]))[0]
    } catch (error) {
      if ((await listed()) === id) throw error
      return undefined
    }
  }

  /** Resolves when the container has ended. Rejects if it has been removed already. */
  async exitCodeOf(id: string, signal: AbortSignal): Promise<number> {
    return Number(await this.run(['wait', id], WAIT_MS, signal))
  }

  /** Resolves to what the command has printed. */
  async run(
    words: readonly string[],
    ms: number = COMMAND_MS,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<string> {
    const context = { env: this.#env, signal }
    const limits = { ms, characters: OUTPUT_CHARACTERS_MAX }
    const { exit, stdout, stderr } = await execute(['docker', ...words], context, limits)
    if (exit.code !== 0) throw new Error(`docker ${words[0]} ${exit.text}: ${stderr.trim()}`)
    return stdout.trim()
  }

  /**
   * Blocks the thread of the brokers and proxies, so that the application gets no response between the moment of a
   * fault and its signal. Returns the cause of a failure.
   */
  runSync(words: readonly string[]): string | undefined {
    const options = { env: this.#env, encoding: 'utf8', timeout: COMMAND_MS } as const
    const { status, error, stderr } = spawnSync('docker', words, options)
    return status === 0
      ? undefined
      : `docker ${words[0]} failed: ${error?.message ?? stderr.trim()}`
  }

  /** Has the container killed if this process ends before the result is called. */
  killAtExit(id: string): () => void {
    if (process.platform === 'win32') {
      const kill = (): void => void this.runSync(['kill', id])
      process.on('exit', kill)
      return () => void process.off('exit', kill)
    }
    const watchdog = spawn('/bin/sh', ['-c', WATCHDOG, id], {
      env: this.#env,
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    })
    // Without a shell there is no watchdog; every other path still stops the container.
    watchdog.on('error', () => {})
    return () => void watchdog.kill('SIGKILL')
  }
}
