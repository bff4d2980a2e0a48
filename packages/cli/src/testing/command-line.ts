// Test support: runs a program of commands with its own home folder.

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PROGRAM } from './program.ts'

/** Tap's options for a test of signals, which Windows does not have. */
export const WITH_SIGNALS: { readonly skip: string | false } = {
  skip: process.platform === 'win32' && 'Windows has no signals',
}

/** A start or a stop prints these lines only if it takes 5 s, which depends on the machine. */
const PROGRESS = /^ {2}(starting|stopping): .*\n/gm

/** The result of a finished command. */
export interface Finished {
  readonly code: number | null
  readonly stdout: string
  /** Without the lines of progress of a start or a stop. */
  readonly stderr: string
}

/** A running command. */
export interface Running {
  readonly child: ChildProcess
  readonly finished: Promise<Finished>
  /** Resolves once stdout contains the text that many times. */
  shows(text: string, times?: number): Promise<void>
}

/** A home folder for commands; `end` removes it. */
export class CommandHome {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'actorlog-'))
  readonly #children: ChildProcess[] = []
  readonly #env: NodeJS.ProcessEnv
  readonly #program: string

  /** `env` adds variables to the test's environment. */
  constructor(env: NodeJS.ProcessEnv = {}, program: string = PROGRAM) {
    this.#env = env
    this.#program = program
  }

  run(...words: readonly string[]): Promise<Finished> {
    return this.start(...words).finished
  }

  start(...words: readonly string[]): Running {
    return this.startIn(process.cwd(), ...words)
  }

  startIn(cwd: string, ...words: readonly string[]): Running {
    // The test runner's options and colors must not affect the program.
    const { NODE_OPTIONS: _, FORCE_COLOR: __, ...rest } = process.env
    const env = { ...rest, ...this.#env, ACTORLOG_HOME: this.folder }
    const child = spawn(process.execPath, [this.#program, ...words], { env, cwd })
    this.#children.push(child)
    let stdout = ''
    let stderr = ''
    let look = (): void => {}
    child.stdout?.on('data', (chunk: Buffer) => {
      stdout += chunk.toString()
      look()
    })
    child.stderr?.on('data', (chunk: Buffer) => {
      stderr += chunk.toString()
    })
    child.stdin?.end()
    const finished = new Promise<Finished>((resolve) => {
      child.on('close', (code) => resolve({ code, stdout, stderr: stderr.replace(PROGRESS, '') }))
    })
    const shows = (text: string, times = 1): Promise<void> =>
      new Promise((resolve, reject) => {
        look = () => {
          if (stdout.split(text).length > times) resolve()
        }
        look()
        void finished.then(() => reject(new Error(`ended without '${text}': ${stdout}${stderr}`)))
      })
    return { child, finished, shows }
  }

  /** Asks a cluster to shut down: by SIGTERM, or on Windows, where that would kill it, by the command. */
  async stop({ child, finished }: Running): Promise<Finished> {
    if (process.platform === 'win32') await this.run('stop')
    else child.kill('SIGTERM')
    return await finished
  }

  end(): void {
    for (const child of this.#children) if (child.exitCode === null) child.kill('SIGKILL')
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 })
  }
}
