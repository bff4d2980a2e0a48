// Test support: the command line's ways to run a command, with Kafka's scripts and containers.

import { PassThrough } from 'node:stream'
import * as cli from '@actorlog/cli/testing'
import { main, PROGRAM } from './with-containers.ts'

/** A home folder for commands; `end` removes it. */
export class CommandHome extends cli.CommandHome {
  constructor(env: NodeJS.ProcessEnv = {}) {
    super(env, PROGRAM)
  }
}

export const runAttended: typeof cli.runAttended = (by, words) => cli.runAttended(by, words, main)

export const runCommand: typeof cli.runCommand = (...words) =>
  runAttended({ stdin: new PassThrough(), interrupted: new AbortController().signal }, words)

export const startHeld: typeof cli.startHeld = (home, words, freeWrites) =>
  cli.startHeld(home, words, freeWrites, main)
