// The commands with which scripts set variables, wait, and check files and ports.
import { Refusal } from '../decisions/errors.ts'
import {
  Exit,
  environmentOf,
  LoopJump,
  type Process,
  type Program,
  pathIn,
  type Scope,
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

export const BUILTINS: Readonly<Record<string, Program>> = {
  true: () => 0,
  ':': () => 0,
  false: () => 1,
  // Every file of a container can be read and run, and a folder comes with its first file.
  chmod: () => 0,
  mkdir: () => 0,
  test: (args, process) => Number(!holds(args, process)),
  '[': (args, process) => Number(!holds(args.slice(0, -1), process)),
  exit([code], { scope }) {
    throw new Exit(code === undefined ? scope.exitCode : Number(code) & 255)
  },
  break: (args) => jump('break', args),
  continue: (args) => jump('continue', args),
  export(args, { scope }) {
    for (const [name = '', value] of args.map((it) => it.split(/=(.*)/s))) {
      if (value !== undefined) scope.variables.set(name, value)
      scope.exported.add(name)
    }
    return 0
  },
  unset(names, { scope }) {
    for (const name of names) scope.variables.delete(name)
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
  cd([path = '/'], process) {
    process.scope.workingDir = pathIn(process, path)
    return 0
  },
  touch(paths, process) {
    for (const path of paths) process.machine.write(pathIn(process, path), '', 'append')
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

/** Takes the flags of `set` and `sh`. Tracing and the check of unset variables change nothing in a sound script. */
export function setOptions(words: readonly string[], { options }: Scope): void {
  for (const [at, word] of words.entries()) {
    if (!/^([-+][celouvx]+|errexit|pipefail|nounset|xtrace|verbose)$/.test(word))
      throw new Refusal(`the shell option ${word}`)
    const isFlag = /^[-+]/.test(word)
    const option = isFlag && word.includes('e') ? 'errexit' : word
    if (option !== 'errexit' && option !== 'pipefail') continue
    if ((isFlag ? word : words[at - 1])?.startsWith('+')) options.delete(option)
    else options.add(option)
  }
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
    const size = process.machine.read(pathIn(process, second))?.length
    if (/^-[efrxs]$/.test(first)) return first === '-s' ? Boolean(size) : size !== undefined
  }
  if (args.length === 3 && /^[=!]?=$/.test(second)) return (first === third) === (second !== '!=')
  if (args.length === 3 && /^-(eq|ne)$/.test(second))
    return (Number(first) === Number(third)) === (second === '-eq')
  throw new Refusal(`the test ${args.filter((it) => it.startsWith('-')).join(' ')} in a script`)
}
