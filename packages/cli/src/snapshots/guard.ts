// A second process that settles a restore whose command was killed. It is told each settlement through a pipe, which
// the system closes however the command ends; no credential appears in the list of processes.

import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Writable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { withClient } from '../session.ts'
import { type Settlement, settle } from './settle.ts'

/** The hidden verb of `actorlog snapshot` that the second process runs. */
export const GUARD_VERB = '__guard'
/** Lets the last requests of the killed command take effect. */
const QUIET_MS = 300

/** One line in the pipe. */
interface Order {
  readonly globals: Globals
  readonly settlement: Settlement
}

/** The command's end of the pipe. */
export class Guard {
  readonly #child: ChildProcessByStdio<Writable, null, null>
  readonly #ended: Promise<unknown>

  constructor(io: Io, program: string) {
    this.#child = spawn(process.execPath, [program, 'snapshot', GUARD_VERB], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      env: io.env,
      windowsHide: true,
    })
    // A process that did not start, or has ended, fails the next `order`.
    this.#child.stdin.on('error', () => {})
    this.#ended = once(this.#child, 'exit').catch(() => {})
  }

  /** Resolves when the order is in the pipe. */
  order(order: Order): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#child.stdin.write(`${JSON.stringify(order)}\n`, (error) =>
        error ? reject(error) : resolve(),
      )
    })
  }

  /** Ends the process without a settlement. */
  async dismiss(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#ended
    this.#child.stdin.destroy()
  }
}

/** The second process: waits for the end of the pipe, and carries out the last whole order. */
export async function runGuard(io: Io): Promise<void> {
  const order: Order | null = JSON.parse((await text(io.stdin)).split('\n').at(-2) ?? 'null')
  if (order === null) return
  await pause(QUIET_MS)
  await settleAnew(io, order.globals, order.settlement, () => {})
}

/** Settles through a connection of its own, which neither the first Ctrl-C nor --timeout ends. */
export function settleAnew(
  io: Io,
  globals: Globals,
  settlement: Settlement,
  warn: (message: string) => void,
): Promise<string[]> {
  const patient = { ...globals, timeoutMs: Math.max(globals.timeoutMs, 30_000), limitMs: undefined }
  const uninterrupted = { ...io, interrupted: new AbortController().signal }
  return withClient(uninterrupted, patient, (client) => settle(client, settlement, warn))
}
