// The commands with which scripts set variables, wait, and check files and ports.
import { posix } from 'node:path'
import { Refusal } from '../decisions/errors.ts'
import {
  Exit,
  environmentOf,
  type FileStatus,
  LoopJump,
  type Process,
  type Program,
  pathIn,
  type Scope,
  setVariable,
} from './process.ts'

const NO_SUCH_JOB = 127
const POLL_MS_MAX = 100
const UNIT_MS: Readonly<Record<string, number>> = {
  '': 1000,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

const UMASK = 0o022
const MODE_BITS: Readonly<Record<string, number>> = {
  u: 0o700,
  g: 0o070,
  o: 0o007,
  a: 0o777,
  r: 0o444,
  w: 0o222,
  x: 0o111,
}

/** The options of `set` and `sh` by their letters. Tracing prints nothing here. */
const OPTIONS: Readonly<Record<string, string>> = {
  e: 'errexit',
  u: 'nounset',
  E: 'errtrace',
  x: 'xtrace',
  v: 'verbose',
}

export const BUILTINS: Readonly<Record<string, Program>> = {
  true: () => 0,
  ':': () => 0,
  false: () => 1,
  chmod(args, process) {
    const [written = '', ...paths] = operands('chmod', args)
    for (const path of paths) {
      const old = knownStatus(path, process)
      const mode = changedMode(old.mode, written)
      process.machine.setStatus(pathIn(process, path), { ...old, mode })
    }
    return 0
  },
  mkdir(args, process) {
    const makesParents = args[0] === '-p'
    let code = 0
    for (const written of operands('mkdir', args.slice(Number(makesParents)))) {
      const path = pathIn(process, written)
      const old = process.machine.stat(path)
      if (!makesParents) knownStatus(posix.dirname(path), process)
      if (old === undefined) process.machine.setStatus(path, { isFolder: true, mode: 0o755 })
      else if (!makesParents || !old.isFolder) {
        process.stderr(`mkdir: ${written}: File exists\n`)
        code = 1
      }
    }
    return code
  },
  trap(args, { machine }) {
    machine.warn(
      `the trap for ${args.slice(1).join(' ')} has no effect here: its command never runs`,
    )
    return 0
  },
  test: (args, process) => Number(!holds(args, process)),
  '[': (args, process) => Number(!holds(args.slice(0, -1), process)),
  exit([code], { scope }) {
    throw new Exit(code === undefined ? scope.exitCode : integerOf(code) & 255)
  },
  break: (args) => jump('break', args),
  continue: (args) => jump('continue', args),
  export(args, { scope }) {
    for (const [name = '', value] of operands('export', args).map((it) => it.split(/=(.*)/s))) {
      if (value !== undefined) setVariable(scope, name, value)
      scope.exported.add(name)
    }
    return 0
  },
  unset(names, { scope }) {
    for (const name of operands('unset', names)) {
      scope.variables.delete(name)
      scope.exported.delete(name)
    }
    return 0
  },
  set(args, { scope }) {
    setOptions(args, scope)
    return 0
  },
  env(args, process) {
    if (args.length > 0) throw new Refusal('env with arguments', "use sh -c 'NAME=VALUE COMMAND'")
    for (const [name, value] of Object.entries(environmentOf(process)))
      process.stdout(`${name}=${value}\n`)
    return 0
  },
  cd([path = '~'], process) {
    if (!knownStatus(path, process).isFolder)
      throw new Refusal(`cd to the file ${path}`, 'name a folder')
    process.scope.workingDir = pathIn(process, path)
    return 0
  },
  touch(paths, process) {
    for (const path of operands('touch', paths))
      process.machine.write(pathIn(process, path), '', 'append')
    return 0
  },
  hostname([flag], { machine, stdout }) {
    stdout(`${flag?.toLowerCase() === '-i' ? machine.address : machine.hostname}\n`)
    return 0
  },
  // The modules poll for their start script each 0.1 s, which is longer than a broker takes to start.
  async sleep([time = ''], { machine, signal, isPolling = false }) {
    const ms = durationMs(time)
    await machine.sleep(ms, signal, isPolling && ms <= POLL_MS_MAX)
    return 0
  },
  async wait(ids, { scope: { jobs } }) {
    if (ids.join() === '-n') return jobs.length === 0 ? NO_SUCH_JOB : await Promise.race(jobs)
    if (ids.some((it) => !/^%?\d+$/.test(it))) throw new Refusal(`wait ${ids.join(' ')}`)
    if (ids.length === 0) await Promise.all(jobs)
    return (
      (await Promise.all(ids.map((id) => jobs[Number(id.replace('%', '')) - 1] ?? NO_SUCH_JOB))).at(
        -1,
      ) ?? 0
    )
  },
  nc(args, { machine }) {
    if (!args.some((it) => /^-\w*z/.test(it))) throw new Refusal('nc without -z')
    const [host = '', port] = args.filter(
      (it, at) => !it.startsWith('-') && !/^-\w*w$/.test(args[at - 1] ?? ''),
    )
    return Number(!machine.accepts(host, Number(port)))
  },
}

export function durationMs(text: string): number {
  if (text === 'infinity') return Number.POSITIVE_INFINITY
  const [, amount, unit = ''] = /^(\d*\.?\d+)([smhd]?)$/.exec(text) ?? []
  if (amount === undefined) throw new Refusal(`the duration '${text}'`, 'give a number of seconds')
  return Number(amount) * (UNIT_MS[unit] ?? 0)
}

export function integerOf(text = ''): number {
  if (/^\s*(0|-?[1-9]\d{0,14})\s*$/.test(text)) return Number(text)
  throw new Refusal(`'${text}' as a number in a script`, 'give a decimal integer')
}

/** Takes the flags of `set` and `sh`. */
export function setOptions([...words]: readonly string[], { options }: Scope): void {
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (!/^[-+]\w+$/.test(word)) throw new Refusal(`the shell option ${word}`)
    for (const letter of word.slice(1).replace(/[cl]/g, '')) {
      const name = (letter === 'o' ? words.shift() : OPTIONS[letter]) ?? `-${letter}`
      if (name !== 'pipefail' && !Object.values(OPTIONS).includes(name))
        throw new Refusal(`the shell option ${name}`)
      if (word.startsWith('+')) options.delete(name)
      else options.add(name)
    }
  }
}

/** Takes an octal mode, or permissions to add. */
function changedMode(old: number, written: string): number {
  if (/^[0-7]{3,4}$/.test(written)) return Number.parseInt(written, 8)
  const [, users, permissions] = /^([ugoa]*)\+([rwx]+)$/.exec(written) ?? []
  if (permissions === undefined) throw new Refusal(`chmod ${written}`, 'give an octal mode')
  const bitsOf = (letters: string): number =>
    [...letters].reduce((bits, it) => bits | (MODE_BITS[it] ?? 0), 0)
  return old | (bitsOf(permissions) & (users ? bitsOf(users) : ~UMASK))
}

/** The arguments of a command that has no options here. */
function operands(name: string, args: readonly string[]): readonly string[] {
  const option = args.length === 0 ? 'without arguments' : args.find((it) => it.startsWith('-'))
  if (option !== undefined) throw new Refusal(`${name} ${option}`)
  return args
}

/** The real image may have a path that is missing here, so neither success nor failure would be known. */
function knownStatus(path: string, process: Process): FileStatus {
  const status = process.machine.stat(pathIn(process, path))
  if (status !== undefined) return status
  throw new Refusal(
    `the unknown path ${path}`,
    'copy it into the container, or make it with mkdir -p',
  )
}

function jump(word: 'break' | 'continue', args: readonly string[]): never {
  throw args.length > 0 ? new Refusal(`${word} with a count`) : new LoopJump(word)
}

function holds(args: readonly string[], process: Process): boolean {
  const [first = '', second = '', third] = args
  if (args.length < 2) return first !== ''
  if (first === '!') return !holds(args.slice(1), process)
  if (args.length === 2) {
    if (first === '-z' || first === '-n') return (second === '') === (first === '-z')
    const path = pathIn(process, second)
    const status = second === '' ? undefined : process.machine.stat(path, 'test')
    if (first === '-e' || first === '-r') return status !== undefined
    if (first === '-f' || first === '-d') return status?.isFolder === (first === '-d')
    if (first === '-x') return Boolean(status && status.mode & 0o111)
    if (first === '-s') return Boolean(status?.isFolder || process.machine.read(path)?.length)
  }
  if (args.length === 3 && /^[=!]?=$/.test(second)) return (first === third) === (second !== '!=')
  if (args.length === 3 && /^-(eq|ne)$/.test(second))
    return (integerOf(first) === integerOf(third)) === (second === '-eq')
  throw new Refusal(`the test ${args.filter((it) => it.startsWith('-')).join(' ')} in a script`)
}
