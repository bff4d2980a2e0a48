// The whole command line: the commands, with the stand-in for containers.

import { fileURLToPath } from 'node:url'
import { main as runCommands } from '@actorlog/cli'
import type { WholeMain } from '@actorlog/cli/io'
import { containerStandIn } from '@actorlog/container-stand-in'

/** Inside the bundle, the URL of a module is that of its bundled form. */
const program = fileURLToPath(new URL('./cli.ts', import.meta.url))

/** Runs one command; resolves to its exit code and never rejects. */
export const main: WholeMain = (words, io) =>
  runCommands(words, { ...io, program, containerStandIn })
