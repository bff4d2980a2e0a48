// Test support: the commands of this package alone. The stand-in for containers lies above it, and has its own tests.

import type { ContainerStandIn } from '../container-stand-in.ts'
import type { WholeMain } from '../io.ts'
import { main as runCommands } from '../main.ts'
import { PROGRAM } from './program.ts'

async function refuse(): Promise<never> {
  throw new Error("A test of containers or of Kafka's scripts belongs in container-stand-in.")
}

const containerStandIn: ContainerStandIn = {
  temporaryScripts: async () => ({ env: {}, [Symbol.dispose]() {} }),
  runScript: refuse,
  writeScripts: refuse,
  generateImage: refuse,
  runImageProgram: refuse,
  imageStart: refuse,
  executeWithDocker: refuse,
  executeWithEngine: refuse,
  startEngine: refuse,
}

/** Runs one command in this process. */
export const main: WholeMain = (words, io) =>
  runCommands(words, { ...io, program: PROGRAM, containerStandIn })
