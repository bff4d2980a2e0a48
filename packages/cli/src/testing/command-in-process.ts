// Test support: runs a command in this process, against any cluster.

import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import type { ProcessIo, WholeMain } from '../io.ts'
import { main as ownMain } from './without-containers.ts'

/** It exists only once `exec` has claimed a name there. */
const home = join(tmpdir(), `actorlog-in-process-${process.pid}`)
process.once('exit', () => rmSync(home, { recursive: true, force: true }))

/** A command's output and its exit code. */
export interface Said {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
  /** Each line of stdout as JSON. */
  readonly json: () => unknown[]
}

/** Runs `actorlog WORDS…` in this process. */
export function runCommand(...words: readonly string[]): Promise<Said> {
  return runAttended({ stdin: new PassThrough(), interrupted: new AbortController().signal }, words)
}

/** Does the same with keyboard input and an interrupt signal. */
export async function runAttended(
  by: Pick<ProcessIo, 'stdin' | 'interrupted'> & Partial<Pick<ProcessIo, 'env'>>,
  words: readonly string[],
  main: WholeMain = ownMain,
): Promise<Said> {
  const stdout = new Caught()
  const stderr = new Caught()
  const env = { ACTORLOG_HOME: home }
  const io: ProcessIo = { env, stdout, stderr, ...by }
  const code = await main(words, io)
  const json = (): unknown[] =>
    stdout.text
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line))
  return { code, stdout: stdout.text, stderr: stderr.text, json }
}

class Caught {
  text = ''

  write(text: string | Uint8Array, done?: () => void): boolean {
    this.text += Buffer.from(text).toString()
    done?.()
    return true
  }

  once(): void {}
}
