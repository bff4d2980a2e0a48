// Interprets the start scripts, port checks and `sh -c` lines of containers. No program of the host is ever started.
import { posix } from 'node:path'
import { PassThrough } from 'node:stream'
import {
  type Assignment,
  type Command,
  type CommandNode,
  type CompoundList,
  type ParsedScript,
  parse,
  type Redirection,
  type Statement,
} from 'unbash'
import { EXEC_DOCKER, LimitError, Refusal } from '../decisions/errors.ts'
import { JOBS_MAX, OUTPUT_BYTES_MAX, SCRIPT_DEPTH_MAX } from '../decisions/limits.ts'
import { BUILTINS, durationMs, setOptions } from './builtins.ts'
import {
  childOf,
  copyOf,
  Exit,
  environmentOf,
  LoopJump,
  newScope,
  type Process,
  type Program,
  pathIn,
  setVariable,
  type Write,
} from './process.ts'
import { redirected } from './redirections.ts'
import { TEXT_TOOLS } from './text-tools.ts'
import { bounded, type Expansion, fieldsOf, textOf } from './words.ts'

const BROKEN_PIPE = 141
const TIMED_OUT = 124
const NOT_EXECUTABLE = 126

/** The programs that run other programs. */
const RUNNERS: Readonly<Record<string, Program>> = {
  sh: shell,
  bash: shell,
  source,
  '.': source,
  async exec(words, process) {
    if (words.length === 0) throw new Refusal('exec without a command')
    throw new Exit(await runWords(words, process))
  },
  timeout: ([time = '', ...words], process) => runWithin(durationMs(time), words, process),
}
const PROGRAMS = new Map(Object.entries({ ...BUILTINS, ...TEXT_TOOLS, ...RUNNERS }))

/** Runs a command whose words are expanded already. */
export async function runWords(
  [name = '', ...args]: readonly string[],
  process: Process,
): Promise<number> {
  const { machine, signal } = process
  signal.throwIfAborted()
  const script = name.includes('/') ? machine.read(pathIn(process, name)) : undefined
  if (script !== undefined) {
    // A script of the image stays executable when a module writes to it.
    if (machine.program(name) || (machine.stat(pathIn(process, name))?.mode ?? 0) & 0o111)
      return await runShell(String(script), [name, ...args], process, shebangFlags(String(script)))
    process.stderr(`sh: ${name}: Permission denied\n`)
    return NOT_EXECUTABLE
  }
  const program = machine.program(name) ?? PROGRAMS.get(posix.basename(name))
  if (program === undefined)
    throw new Refusal(
      `the command ${name}`,
      `use a Kafka client or one of actorlog's Kafka scripts, or run this test under ${EXEC_DOCKER}`,
    )
  return await program(args, process)
}

function shebangFlags(script: string): string[] {
  const line = /^#! *(?:\S*\/env +(?:-S +)?)?(.*)/.exec(script)?.[1] ?? 'sh'
  const [program = '', ...flags] = line.trim().split(/\s+/)
  if (!/^(ba|a)?sh$/.test(posix.basename(program))) throw new Refusal(`a script for ${program}`)
  return flags
}

export async function runWithin(
  ms: number,
  words: readonly string[],
  process: Process,
): Promise<number> {
  const child = childOf(process.signal)
  const { signal } = child
  const end = (): void => child.abort(new Exit(TIMED_OUT))
  process.machine.sleep(ms, signal, false).then(end, end)
  return await subshell({ ...process, signal }, (inner) => runWords(words, inner)).finally(end)
}

function shell(words: readonly string[], process: Process): Promise<number> {
  const at = words.findIndex(
    (word, index) => !word.startsWith('-') && !words[index - 1]?.endsWith('o'),
  )
  if (at < 0) throw new Refusal('an interactive shell', 'use sh -c')
  const [first = '', ...args] = words.slice(at)
  const flags = words.slice(0, at)
  if (flags.some((it) => /^-\w*c/.test(it))) return runShell(first, args, process, flags)
  const script = process.machine.read(pathIn(process, first))
  if (script === undefined) return runWords([first, ...args], process)
  return runShell(script.toString(), [first, ...args], process, flags)
}

function source([path = '']: readonly string[], process: Process): Promise<number> {
  const script = process.machine.read(pathIn(process, path))
  return script === undefined
    ? runWords([path], process)
    : runScript(parse(script.toString()), process)
}

function runShell(
  text: string,
  args: readonly string[],
  process: Process,
  flags: readonly string[] = [],
): Promise<number> {
  const scope = newScope(environmentOf(process), process.scope.workingDir, args)
  setOptions(flags, scope)
  return subshell({ ...process, scope, isCondition: false }, (inner) =>
    runScript(parse(text), inner),
  )
}

async function subshell(
  process: Process,
  run: (inner: Process) => Promise<number>,
): Promise<number> {
  try {
    return await run({ ...process, scope: copyOf(process.scope) })
  } catch (error) {
    if (error instanceof Exit) return error.code
    throw error
  }
}

async function runScript(script: ParsedScript, process: Process): Promise<number> {
  if (process.depth >= SCRIPT_DEPTH_MAX) throw new LimitError(SCRIPT_DEPTH_MAX, 'nested scripts')
  const [error] = script.errors ?? []
  if (error === undefined) return await runList(script, { ...process, depth: process.depth + 1 })
  process.stderr(`sh: syntax error: ${error.message}\n`)
  return 2
}

async function runList(
  { commands }: { readonly commands: readonly Statement[] },
  process: Process,
): Promise<number> {
  const { machine, scope } = process
  let code = 0
  for (const { command, background } of commands) {
    if (background) {
      if (scope.jobs.length >= JOBS_MAX)
        throw new LimitError(JOBS_MAX, 'background jobs of a script')
      const job = machine.spawn(process, () =>
        subshell({ ...process, isBackground: true }, (inner) => run(command, inner)),
      )
      scope.jobs.push(job)
      // The job gets its turn first, so that `zookeeper-server-start &` comes before the broker.
      await machine.sleep(0, process.signal, false)
    }
    code = background ? 0 : await run(command, process)
  }
  return code
}

async function run(node: Statement['command'], process: Process): Promise<number> {
  const { scope, skip, isCondition } = process
  try {
    scope.exitCode = await runNode(node, process)
  } catch (error) {
    if (!(error instanceof Refusal) || error instanceof LimitError || skip === undefined)
      throw error
    scope.exitCode = skip(error)
  }
  const counts =
    node.type === 'Command' ||
    node.type === 'Subshell' ||
    (node.type === 'Pipeline' && node.prefixes.length === 0)
  if (scope.exitCode !== 0 && counts && !isCondition && scope.options.has('errexit'))
    throw new Exit(scope.exitCode)
  return scope.exitCode
}

async function runNode(node: Statement['command'], process: Process): Promise<number> {
  // If a condition cannot be run, a start script skips the whole `if` or loop.
  const condition = { ...process, isCondition: true, skip: undefined }
  let code = 0
  switch (node.type) {
    case 'Command':
      return await runCommand(node, process)
    case 'Redirected':
      return await withRedirections(node.redirects, process, (inner) => run(node.command, inner))
    case 'BraceGroup':
      return await runList(node.body, process)
    case 'Subshell':
      return await subshell(process, (inner) => runList(node.body, inner))
    case 'Pipeline':
      code = await runPipeline(node.commands, condition)
      return node.prefixes.some(({ type }) => type === 'Negation') ? Number(code === 0) : code
    case 'AndOr':
      for (const [at, command] of node.commands.entries()) {
        if (at > 0 && (node.operators[at - 1] === '&&') !== (code === 0)) continue
        code = await run(
          command,
          at < node.operators.length ? { ...process, isCondition: true } : process,
        )
      }
      return code
    case 'If':
      for (const branch of [node, ...node.elif])
        if ((await runList(branch.clause, condition)) === 0)
          return await runList(branch.then, process)
      return node.else === undefined ? 0 : await runList(node.else, process)
    case 'While':
      while (((await runList(node.clause, condition)) === 0) === (node.kind === 'while')) {
        const result = await runIteration(node.body, { ...process, isPolling: true })
        if (result === 'break') return 0
        code = result
      }
      return code
    case 'For':
      for (const value of node.wordlist
        ? await expanded(node.wordlist, process)
        : process.scope.args.slice(1)) {
        setVariable(process.scope, node.name.value, value)
        const result = await runIteration(node.body, process)
        if (result === 'break') return 0
        code = result
      }
      return code
    default:
      throw new Refusal(`the shell syntax ${node.type === 'TestCommand' ? '[[ … ]]' : node.type}`)
  }
}

async function runIteration(body: CompoundList, process: Process): Promise<number | 'break'> {
  const result = await runList(body, process).catch((error: unknown) => {
    if (!(error instanceof LoopJump)) throw error
    return error.isBreak ? ('break' as const) : 0
  })
  // The brokers share this thread, and a loop without a sleep must not starve them.
  await process.machine.sleep(0, process.signal, false)
  return result
}

/** The commands run at once, and the end of the reader ends the writer: `kafka-console-consumer | head -1` returns. */
async function runPipeline(
  [first, ...rest]: readonly CommandNode[],
  process: Process,
): Promise<number> {
  if (first === undefined) return 0
  if (rest.length === 0) return await subshell(process, (inner) => run(first, inner))
  const pipe = new PassThrough()
  const stdout: Write = (data) => {
    if (pipe.writableLength > OUTPUT_BYTES_MAX)
      throw new LimitError(OUTPUT_BYTES_MAX, 'bytes in a pipe')
    if (pipe.writable) pipe.write(data)
  }
  const writer = childOf(process.signal)
  const [written, read] = await Promise.all([
    runPipeline([first], { ...process, stdout, signal: writer.signal }).finally(() => pipe.end()),
    runPipeline(rest, { ...process, stdin: pipe }).finally(() =>
      writer.abort(new Exit(BROKEN_PIPE)),
    ),
  ])
  return read || (process.scope.options.has('pipefail') ? written : 0)
}

async function runCommand(
  { name, args, prefix, redirects }: Command,
  process: Process,
): Promise<number> {
  const words = await expanded(name === undefined ? [] : [name, ...args], process)
  const assignments = prefix.filter((it) => it.type === 'Assignment')
  // Assignments before a command count for that command alone.
  const scope = words.length > 0 && assignments.length > 0 ? copyOf(process.scope) : process.scope
  let code = 0
  for (const assignment of assignments) {
    const from = expansionOf({ ...process, scope }, (exitCode) => {
      code = exitCode
    })
    setVariable(scope, assignment.name, await assigned(assignment, from))
    if (words.length > 0) scope.exported.add(assignment.name)
  }
  return await withRedirections(redirects, { ...process, scope }, async (inner) =>
    words.length === 0 ? code : await runWords(words, inner),
  )
}

async function withRedirections(
  all: readonly Redirection[],
  process: Process,
  use: (inner: Process) => Promise<number>,
): Promise<number> {
  let inner: Process | undefined = process
  for (const redirection of all)
    inner &&= await redirected(inner, redirection, expansionOf(process))
  return inner === undefined ? 1 : await use(inner)
}

async function expanded(words: Command['args'], process: Process): Promise<string[]> {
  const from = expansionOf(process)
  const fields: string[][] = []
  let line = ''
  for (const word of words) {
    fields.push(
      word.type === 'Word'
        ? await fieldsOf(word, from)
        : [`${word.name}=${await assigned(word, from)}`],
    )
    line = bounded(line + fields.at(-1)?.join(' '))
  }
  return fields.flat()
}

async function assigned(
  { name, value, append, index }: Assignment,
  from: Expansion,
): Promise<string> {
  if (value.type !== 'Word' || index !== undefined)
    throw new Refusal(`the array ${name} in a script`)
  return bounded(((append && from.scope.variables.get(name)) || '') + (await textOf(value, from)))
}

function expansionOf(process: Process, onExit?: (code: number) => void): Expansion {
  return {
    scope: process.scope,
    async outputOf(script) {
      let output = ''
      const stdout: Write = (data) => {
        output = bounded(output + Buffer.from(data).toString())
      }
      const code = await subshell({ ...process, stdout, skip: undefined }, (inner) => {
        inner.scope.options.delete('errexit')
        return runScript(script, inner)
      })
      onExit?.(code)
      return output
    },
  }
}
