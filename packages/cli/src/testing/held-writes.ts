// Runs a command in this process with a reader whose pace the test decides.

import { PassThrough } from 'node:stream'
import type { WholeMain } from '../io.ts'
import { main as ownMain } from './without-containers.ts'

type Done = (error?: Error) => void

/** A command that is running. */
export interface HeldCommand {
  readonly code: Promise<number>
  readonly writes: readonly string[]
  /** Each ends one write that waits. */
  readonly held: readonly Done[]
  readonly interrupt: AbortController
  readonly stderr: PassThrough
  lines(): string[]
}

/** The reader takes the first `freeWrites` at once, and each later one when the test calls `held`. */
export function startHeld(
  home: string,
  words: readonly string[],
  freeWrites: number,
  main: WholeMain = ownMain,
): HeldCommand {
  const writes: string[] = []
  const held: Done[] = []
  const write = (chunk: string | Uint8Array, done: Done = () => {}): boolean => {
    if (writes.push(Buffer.from(chunk).toString()) > freeWrites) held.push(done)
    else done()
    // As a pipe does for a short text that it has only queued.
    return true
  }
  const interrupt = new AbortController()
  const stderr = new PassThrough({ encoding: 'utf8' })
  const code = main(words, {
    env: { ACTORLOG_HOME: home },
    stdin: new PassThrough(),
    stdout: { write, once() {} },
    stderr,
    interrupted: interrupt.signal,
  })
  const lines = (): string[] => writes.join('').split('\n').slice(0, -1)
  return { code, writes, held, interrupt, lines, stderr }
}
