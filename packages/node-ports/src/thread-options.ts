// What a thread or child process takes from the options of this process. Starting a thread waits for nothing else
// than this file, so it is an export of its own.
import { createRequire } from 'node:module'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

/** An option that makes Node run a module before the program. */
export interface Preload {
  readonly flag: '--import' | '--require' | '--experimental-loader'
  readonly module: string
}

const PRELOAD =
  /^(?<flag>--import|--require|-r|--loader|--experimental-loader)(?:=(?<module>.*))?$/s
/** Yarn's Plug'n'Play, without which no package is found. */
const PNP = /\.pnp\.(c?js|loader\.mjs)$/
const INSPECT = /^--inspect(-brk|-wait)?(=|$)/
const IS_DEBUGGED = 'actorlog.isDebugged'

/** How long a thread may stand at a breakpoint before a default timeout takes that for a failure. */
const BREAKPOINT_MS = 300_000

/** Those of NODE_OPTIONS, then those of the command line. */
export function nodeOptions(): string[] {
  return [...wordsOf(process.env['NODE_OPTIONS'] ?? ''), ...process.execArgv]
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
  return nodeOptions().flatMap((option, index, all) => {
    const { flag, module = all[index + 1] } = PRELOAD.exec(option)?.groups ?? {}
    if (flag === undefined || !module) return []
    if (flag.endsWith('loader')) return { flag: '--experimental-loader', module }
    return { flag: flag === '--import' ? flag : '--require', module }
  })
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
  return { execArgv: [...new Set([...resolverOptions(), ...execArgv])], env }
}

/** Whether the inspector is open, so that a debugger may stop any thread at any time. */
export function isDebugged(): boolean {
  if (getEnvironmentData(IS_DEBUGGED) === true) return true
  try {
    const inspector: typeof import('node:inspector') = createRequire(import.meta.url)(
      'node:inspector',
    )
    return inspector.url() !== undefined || nodeOptions().some((option) => INSPECT.test(option))
  } catch {
    // This runtime has no inspector, or forbids it.
    return false
  }
}

/** The least time that a default timeout should leave: 0 without a debugger. */
export function breakpointAllowanceMs(): number {
  return isDebugged() ? BREAKPOINT_MS : 0
}
