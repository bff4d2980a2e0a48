// The whole command line: the commands, with the stand-in for containers.

import type { WholeMain } from './cli/io.ts'
import { main as runCommands } from './cli/main.ts'
import { containerStandIn } from './cli/testcontainers/index.ts'

/** Runs one command; resolves to its exit code and never rejects. */
export const main: WholeMain = (words, io) => runCommands(words, { ...io, containerStandIn })
