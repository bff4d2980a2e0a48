// Which of the main thread's Node options the workers of a system need, to load the same source files.
import { readFileSync } from 'node:fs'
import { basename, isAbsolute } from 'node:path'
import { nodeOptions, type Preload, preloads } from '@actorlog/node-ports/thread-options'

const INHERITED =
  /^--(experimental-(strip|transform)-types|no-(experimental-)?strip-types|enable-source-maps|no-warnings|preserve-symlinks|(disable-warning|conditions)=.*)$/
const TSX = /(^|=)(tsx(\/(esm|cjs))?|(?<loader>\S*\/tsx\/dist\/\S+))$/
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
  const options = nodeOptions()
  const flags = options.flatMap((option, index) => {
    if (option === '--conditions' || option === '-C') return [`--conditions=${options[index + 1]}`]
    return INHERITED.test(option) ? [option] : []
  })
  const match = options.map((option) => TSX.exec(option)).findLast((each) => each !== null)
  // createRequire takes a path as well as a URL; only the folder matters.
  const tsx = match
    ? (match.groups?.['loader']?.replace(/^--[\w-]+=/, '') ?? `${process.cwd()}/`)
    : undefined
  return {
    flags: process.sourceMapsEnabled ? [...flags, '--enable-source-maps'] : flags,
    preloads: preloads()
      .filter((each) => !TSX.test(each.module) && (withAllPreloads || isLoader(each)))
      .map(({ flag, module }) => `${flag}=${module}`),
    tsx,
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
