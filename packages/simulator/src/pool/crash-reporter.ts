// Names the seeds that were running when the process died. If one huge allocation fills the heap of a thread, as that
// of a growing Map does, V8 aborts the whole process and runs no more JavaScript. So another process has to say it.
import { type ChildProcess, spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Plan } from '@actorlog/chaos/plan'
import { resolverOptions } from '@actorlog/io-node/thread-options'

const PROGRAM = new URL('./crash-reporter-main.ts', import.meta.url)

/** Keeps a child process told what to print if this one ends. */
export class CrashReporter {
  readonly #child = startChild()
  readonly #closed = new Promise((resolve) => this.#child?.once('close', resolve) ?? resolve(0))
  readonly #seeds: string[] = []

  /** The plan counts as running until the returned function is called. */
  begin({ seed }: Plan): () => void {
    this.#seeds.push(seed)
    this.#tell()
    return () => {
      this.#seeds.splice(this.#seeds.indexOf(seed), 1)
      this.#tell()
    }
  }

  async close(): Promise<void> {
    this.#child?.ref()
    this.#child?.kill('SIGKILL')
    await this.#closed
  }

  #tell(): void {
    const seeds = [...new Set(this.#seeds)].map((seed) => JSON.stringify(seed))
    const line = `actorlog: the process ended while it was simulating the seed ${seeds.join(' and the seed ')}.`
    this.#child?.stdin?.write(seeds.length === 0 ? '\n' : `${line}\n`)
  }
}

/** Simulations run also where no process can be started, as under Node's permission model. */
function startChild(): ChildProcess | undefined {
  const { NODE_OPTIONS: _, NODE_EXTRA_CA_CERTS: __, ...env } = process.env
  try {
    const child = spawn(process.execPath, [...resolverOptions(), fileURLToPath(PROGRAM)], {
      stdio: ['pipe', 'ignore', 'inherit'],
      env,
      // Windows ends any other child with its parent.
      detached: process.platform === 'win32',
      windowsHide: true,
    })
    child.on('error', () => {}).unref()
    child.stdin?.on('error', () => {})
    return child
  } catch {
    return undefined
  }
}
