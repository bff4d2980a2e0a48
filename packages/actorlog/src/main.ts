// The whole command line: the commands, with the stand-in for containers.

import type { WholeMain } from '@actorlog/cli/io'
import { main as runCommands } from '@actorlog/cli/main'
import { containerStandIn } from '@actorlog/container-stand-in/stand-in'

/** Runs one command; resolves to its exit code and never rejects. */
export const main: WholeMain = (words, io) => runCommands(words, { ...io, containerStandIn })
