// Test support: the command line as the program assembles it. No package may import the one above it.

import type { WholeMain } from '../io.ts'

const whole: { main: WholeMain } = await import(
  new URL('../../../actorlog/src/main.ts', import.meta.url).href
)

/** Runs one command in this process. */
export const main: WholeMain = whole.main
