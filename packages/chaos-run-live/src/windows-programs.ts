// Finds the file that a program's name means on Windows. cross-spawn searches in the same order, but does not tell
// its result.
import { existsSync, statSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'
import type { Environment } from './process-system.ts'

const USUAL_EXTENSIONS = '.EXE;.CMD;.BAT;.COM'

/** Looks in the working folder and then in PATH: first with each extension of PATHEXT, then for the name as it is. */
export function findProgram(program: string, env: Environment): string | undefined {
  const path = /[\\/]/.test(program) ? [] : (variable('PATH', env) ?? '').split(delimiter)
  const bases = ['', ...path].map((folder) => resolve(folder.replace(/^"(.*)"$/, '$1'), program))
  const extensions = (variable('PATHEXT', env) ?? USUAL_EXTENSIONS).split(';').filter(Boolean)
  const hasExtension = extensions.some((it) => program.toLowerCase().endsWith(it.toLowerCase()))
  const endings = hasExtension ? ['', ...extensions] : extensions
  const files = [...bases.flatMap((base) => endings.map((ending) => base + ending)), ...bases]
  return files.find((file) => existsSync(file) && statSync(file).isFile())
}

/** Windows ignores the case of a variable's name. A command without the variable gets that of this process. */
function variable(name: string, env: Environment): string | undefined {
  const [, value] = Object.entries(env).find(([key]) => key.toUpperCase() === name) ?? []
  return value || process.env[name]
}
