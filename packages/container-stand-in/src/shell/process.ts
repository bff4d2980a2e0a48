// What a command in a container can see and do. Nothing in this folder reaches the host but through `Machine`.
import { posix } from 'node:path'
import type { Readable } from 'node:stream'
import { LimitError, Refusal } from '../decisions/errors.ts'
import { OUTPUT_BYTES_MAX, VARIABLES_MAX } from '../decisions/limits.ts'

/** Takes output. It throws if too much of it is unread. */
export type Write = (data: string | Uint8Array) => void

/** A command; it resolves to its exit code. */
export type Program = (args: readonly string[], process: Process) => number | Promise<number>

/** What is at a path. */
export interface FileStatus {
  readonly isFolder: boolean
  /** Of these permissions, only the permission to run a file is enforced. */
  readonly mode: number
}

/** The container, as its shell sees it. Paths are absolute. */
export interface Machine {
  readonly hostname: string
  readonly address: string
  read(path: string): Buffer | undefined
  write(path: string, data: string | Uint8Array, mode: 'replace' | 'append'): void
  /** A script that tests for a file has used it. A script that only changes its mode has not. */
  stat(path: string, purpose?: 'test'): FileStatus | undefined
  /** Makes a folder, or changes a mode. */
  setStatus(path: string, status: FileStatus): void
  warn(message: string): void
  accepts(host: string, port: number): boolean
  /** The image's own program of this name or path. */
  program(name: string): Program | undefined
  /** With `endsAtChange`, it also resolves when a file is written or a service becomes ready. */
  sleep(ms: number, signal: AbortSignal, endsAtChange: boolean): Promise<void>
  /** Runs a background job, and reports its failure. */
  spawn(process: Process, run: () => Promise<number>): Promise<number>
}

/** The state of one shell, which its commands change. */
export interface Scope {
  readonly variables: Map<string, string>
  readonly exported: Set<string>
  /** The options of `set`, by their long names. */
  readonly options: Set<string>
  /** The background jobs, also after their end. A job's process id is its place, from 1. */
  readonly jobs: Promise<number>[]
  /** `$0`, `$1` and so on. */
  readonly args: readonly string[]
  workingDir: string
  exitCode: number
}

/** The surroundings of one command. */
export interface Process {
  readonly machine: Machine
  readonly scope: Scope
  readonly stdin: Readable | undefined
  readonly stdout: Write
  readonly stderr: Write
  readonly signal: AbortSignal
  readonly depth: number
  /** The command is in a `while` loop, which waits for something. */
  readonly isPolling?: boolean
  /** The script goes on beside this command. */
  readonly isBackground?: boolean
  /** The exit code is tested, so `set -e` does not apply. */
  readonly isCondition?: boolean
  /** Given in a start script, which goes on after a line that cannot be run. Returns that line's exit code. */
  readonly skip?: ((refusal: Refusal) => number) | undefined
}

/** Thrown to end a shell. */
export class Exit extends Error {
  readonly code: number

  constructor(code: number) {
    super(`exit ${code}`)
    this.code = code
  }
}

/** Thrown by `break` and `continue`. */
export class LoopJump extends Error {
  readonly isBreak: boolean

  constructor(word: 'break' | 'continue') {
    super(`${word} is outside a loop`)
    this.isBreak = word === 'break'
  }
}

export function newScope(
  env: Readonly<Record<string, string>>,
  workingDir: string,
  args: readonly string[] = [],
): Scope {
  const variables = new Map(Object.entries(env)).set('IFS', ' \t\n')
  return {
    variables,
    exported: new Set(Object.keys(env)),
    options: new Set(),
    jobs: [],
    args,
    workingDir,
    exitCode: 0,
  }
}

export function copyOf(scope: Scope): Scope {
  const { variables, exported, options } = scope
  return {
    ...scope,
    variables: new Map(variables),
    exported: new Set(exported),
    options: new Set(options),
    jobs: [],
  }
}

export function setVariable({ variables }: Scope, name: string, value: string): void {
  if (!/^[a-z_]\w*$/i.test(name)) throw new Refusal(`${name} as the name of a variable`)
  variables.set(name, value)
  if (variables.size > VARIABLES_MAX) throw new LimitError(VARIABLES_MAX, 'variables in a script')
  let length = 0
  for (const [key, text] of variables) length += key.length + text.length
  if (length > OUTPUT_BYTES_MAX)
    throw new LimitError(OUTPUT_BYTES_MAX, 'bytes in the variables of a script')
}

export function environmentOf({ scope }: Process): Record<string, string> {
  return Object.fromEntries([...scope.variables].filter(([name]) => scope.exported.has(name)))
}

export function pathIn({ scope }: Process, path: string): string {
  return posix.resolve('/', scope.workingDir, path)
}

/** A signal that aborts with `parent`, or by its own `abort`. Throws if `parent` has aborted. */
export function childOf(parent: AbortSignal): Pick<AbortController, 'abort' | 'signal'> {
  parent.throwIfAborted()
  const own = new AbortController()
  return { signal: AbortSignal.any([parent, own.signal]), abort: (reason) => own.abort(reason) }
}
