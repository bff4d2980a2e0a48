// How a suggested command names this program.

import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

/** `npx actorlog` in a project that has it installed. Elsewhere `actorlog`: npx would ask a registry for the name. */
export function ownCommand(folder: string = resolve()): string {
  if (existsSync(join(folder, 'node_modules/actorlog'))) return 'npx actorlog'
  return dirname(folder) === folder ? 'actorlog' : ownCommand(dirname(folder))
}
