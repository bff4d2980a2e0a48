// Which of the main thread's Node options the workers of a system get: those that a bare Worker would, without the
// preloads that are meant to run once.
import { readFileSync } from 'node:fs'
import { basename, isAbsolute } from 'node:path'
import { Worker } from 'node:worker_threads'
import {
  type NodeOption,
  nodeOptions,
  type Preload,
  preloadOf,
  preloads,
} from '@actorlog/io-node/thread-options'

/** These name the main program, or wait for a debugger before it. With `--input-type`, a thread loads no file. */
const OF_MAIN_PROGRAM = /^(-e|-p|-pe|--eval|--print|--input-type|--inspect-(brk|wait))$/
const UNKNOWN_OPTION = '--no-such-option-of-node'
const TSX = /^(tsx(\/(esm|cjs))?|(?<loader>.*\/tsx\/dist\/\S+))$/
/** As packages name the module that installs their hooks: `ts-node/register`, `tsimp/import`, `amaro/strip`. */
const LOADER_NAME = /register|loader|hook|^(tsimp|amaro|ts-node)\//i
/** A call that installs hooks, or the import of a package's module that does. A mere `createRequire` is neither. */
const LOADER_CODE = [
  /['"](node:)?module['"].*((?<![.\w])|[Mm]odule\.|['"]\)\.)register(Hooks)?\s*\(/s,
  /\brequire\.extensions\b|\._(extensions|resolveFilename)\b/,
  /['"](@?\w[\w/-]*\/(esm-)?register(\.\w+)?|ts-node|tsconfig-paths|module-alias|pirates)['"]/,
]

/** What the workers take from the main thread. */
export interface InheritedOptions {
  readonly flags: readonly string[]
  /** The options that run modules first, without tsx, which a worker registers in its own way. */
  readonly preloads: readonly string[]
  /** A file URL from which tsx can be resolved, if this thread runs under it. */
  readonly tsx: string | undefined
}

/** Of the preloads only the loaders, unless `withAllPreloads`: others may do what is meant to be done once. */
export function inheritedOptions(withAllPreloads: boolean): InheritedOptions {
  const flags = flagsOfThreads(
    nodeOptions().filter((option) => !preloadOf(option) && !OF_MAIN_PROGRAM.test(option.name)),
  )
  const match = preloads()
    .map(({ module }) => TSX.exec(module))
    .findLast((each) => each !== null)
  // createRequire takes a path as well as a URL; only the folder matters.
  const tsx = match ? (match.groups?.['loader'] ?? `${process.cwd()}/`) : undefined
  return {
    flags: process.sourceMapsEnabled ? [...flags, '--enable-source-maps'] : flags,
    preloads: preloads()
      .filter((each) => !TSX.test(each.module) && (withAllPreloads || isLoader(each)))
      .map(({ flag, module }) => `${flag}=${module}`),
    tsx,
  }
}

/**
 * A Worker refuses the options of V8 and of the whole process, which hold on every thread anyway. Node has no list of
 * them. So it is asked with an unknown option, which starts no thread: a refused option adds to the complaint.
 */
function flagsOfThreads(options: readonly NodeOption[]): string[] {
  const isAccepted = (words: readonly string[]): boolean =>
    complaintOf([...words, UNKNOWN_OPTION]) === complaintOf([UNKNOWN_OPTION])
  const all = options.map(({ words }) => words)
  const alone = all.filter(isAccepted)
  // Some need another, as --cpu-prof-dir needs --cpu-prof.
  return all
    .filter((words) => alone.includes(words) || isAccepted([...alone.flat(), ...words]))
    .flat()
}

function complaintOf(execArgv: string[]): string | undefined {
  try {
    // Bun and Deno accept any option.
    void new Worker('', { eval: true, execArgv, env: {} }).on('error', () => {}).terminate()
    return undefined
  } catch (error) {
    return String(error)
  }
}

/** Node does not tell which preloads installed hooks, so a package is judged by its name and a file by its text. */
function isLoader({ flag, module }: Preload): boolean {
  if (flag === '--experimental-loader') return true
  if (!/^(\.|file:|data:)/.test(module) && !isAbsolute(module)) return LOADER_NAME.test(module)
  try {
    const text = module.startsWith('data:')
      ? decodeURIComponent(module)
      : readFileSync(module.startsWith('file:') ? new URL(module) : module, 'utf8')
    return LOADER_CODE.some((pattern) => pattern.test(text))
  } catch {
    // `--require` takes a path without its ending too.
    return LOADER_NAME.test(basename(module))
  }
}
