// The whole command line: the commands, with the stand-in for containers.

import { main as runCommands } from '@actorlog/cli'
import type { WholeMain } from '@actorlog/cli/io'
import { containerStandIn } from '@actorlog/container-stand-in'

/** Runs one command; resolves to its exit code and never rejects. */
export const main: WholeMain = (words, io) => runCommands(words, { ...io, containerStandIn })
