// Finds the program `actorlog`. Inside the bundle, the URL of a module is that of its bundled form.

import { fileURLToPath } from 'node:url'

/** The file of the program `actorlog`, for a command that starts it again or writes a script that does. */
export function ownProgram(): string {
  return fileURLToPath(new URL('../../actorlog/src/cli.ts', import.meta.url))
}
