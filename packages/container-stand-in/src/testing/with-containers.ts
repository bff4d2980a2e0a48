// Test support: the commands with this package.

import { fileURLToPath } from 'node:url'
import { main as runCommands } from '@actorlog/cli'
import type { WholeMain } from '@actorlog/cli/io'
import { containerStandIn } from '../stand-in.ts'

/** The file that runs them as a program. */
export const PROGRAM: string = fileURLToPath(new URL('./program-main.ts', import.meta.url))

/** Runs one command in this process. */
export const main: WholeMain = (words, io) =>
  runCommands(words, { ...io, program: PROGRAM, containerStandIn })
