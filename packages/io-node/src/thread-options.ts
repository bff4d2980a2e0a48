// What a thread or child process takes from the options of this process. Starting a thread waits for nothing else
// than this file, so it is an export of its own.
import { createRequire } from 'node:module'
import { getEnvironmentData, type ResourceLimits, setEnvironmentData } from 'node:worker_threads'

/** An option of Node, with its value. */
export interface NodeOption {
  /** Such as `--max-http-header-size`, also if it was written with underscores. */
  readonly name: string
  readonly value: string | undefined
  /** As it was written: two words if the value stood apart. */
  readonly words: readonly string[]
}

/** An option that makes Node run a module before the program. */
export interface Preload {
  readonly flag: '--import' | '--require' | '--experimental-loader'
  readonly module: string
}

const PRELOAD_FLAGS: Readonly<Record<string, Preload['flag']>> = {
  '--import': '--import',
  '--require': '--require',
  '-r': '--require',
  '--loader': '--experimental-loader',
  '--experimental-loader': '--experimental-loader',
}
/** Yarn's Plug'n'Play, without which no package is found. */
const PNP = /\.pnp\.(c?js|loader\.mjs)$/
const INSPECT = /^--inspect(-brk|-wait)?$/
const IS_DEBUGGED = 'actorlog.isDebugged'

/** How long a thread may stand at a breakpoint before a default timeout takes that for a failure. */
const BREAKPOINT_MS = 300_000

/**
 * The size of a thread's young generation. Node gives a thread with a full heap 16 MiB more to end in. With Node's
 * default of 192 MiB, more than that survives one collection, and V8 aborts the process.
 */
const YOUNG_MB = 48

/** Those of NODE_OPTIONS, then those of the command line. */
export function nodeOptions(): NodeOption[] {
  return [wordsOf(process.env['NODE_OPTIONS'] ?? ''), process.execArgv].flatMap(optionsIn)
}

/** Node takes no value that stands apart and begins with a dash. */
function optionsIn(words: readonly string[]): NodeOption[] {
  return words.flatMap((word, index) => {
    if (!word.startsWith('-')) return []
    const [written = word, value] = word.split(/=(.*)/s)
    const name = written.replaceAll('_', '-')
    const next = words[index + 1]
    if (value === undefined && next?.startsWith('-') === false)
      return { name, value: next, words: [word, next] }
    return { name, value, words: [word] }
  })
}

/** As Node splits NODE_OPTIONS: double quotes keep spaces, and within them a backslash escapes. */
function wordsOf(text: string): string[] {
  const words = text.match(/(?:[^\s"]|"(?:\\.|[^"\\])*")+/g) ?? []
  return words.map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replace(/\\(.)/g, '$1')),
  )
}

/** The preloads of this thread, in their order. */
export function preloads(): Preload[] {
  return nodeOptions().flatMap((option) => preloadOf(option) ?? [])
}

/** Undefined for an option that runs no module. */
export function preloadOf({ name, value }: NodeOption): Preload | undefined {
  const flag = PRELOAD_FLAGS[name]
  return flag && value ? { flag, module: value } : undefined
}

/** The options without which a thread or child process would not find the packages that this one finds. */
export function resolverOptions(): string[] {
  return preloads()
    .filter(({ module }) => PNP.test(module))
    .map(({ flag, module }) => `${flag}=${module}`)
}

/**
 * The options of a new thread, which gets `execArgv` too. Other preloads of this process can cost a second for each
 * thread, and may do what is meant to be done once.
 */
export function threadOptions(execArgv: readonly string[] = []): {
  execArgv: string[]
  env: NodeJS.ProcessEnv
} {
  // Only the thread that has opened the inspector can see it.
  if (isDebugged()) setEnvironmentData(IS_DEBUGGED, true)
  const { NODE_OPTIONS: _, ...env } = process.env
  const resolvers = resolverOptions().filter((option) => !execArgv.includes(option))
  return { execArgv: [...resolvers, ...execArgv], env }
}

/** Limits under which a full heap ends only its thread, unless one huge allocation fills it. */
export function threadLimits(limits: ResourceLimits = {}): ResourceLimits {
  return { ...limits, maxYoungGenerationSizeMb: limits.maxYoungGenerationSizeMb ?? YOUNG_MB }
}

/** Whether the inspector is open, so that a debugger may stop any thread at any time. */
export function isDebugged(): boolean {
  if (getEnvironmentData(IS_DEBUGGED) === true) return true
  try {
    const inspector: typeof import('node:inspector') = createRequire(import.meta.url)(
      'node:inspector',
    )
    return inspector.url() !== undefined || nodeOptions().some(({ name }) => INSPECT.test(name))
  } catch {
    // This runtime has no inspector, or forbids it.
    return false
  }
}

/** The least time that a default timeout should leave: 0 without a debugger. */
export function breakpointAllowanceMs(): number {
  return isDebugged() ? BREAKPOINT_MS : 0
}
