// What processes have used, read from Linux's /proc: a process with all that it has started.
import type { ChildProcess } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import process, { kill } from 'node:process'

export const MB_PER_MIB = 1.048576

const MEBIBYTE = 1024 * 1024
/** Linux's USER_HZ. */
const TICKS_PER_SECOND = 100

/**
 * CPU seconds so far of a process and its children. The scheduler's count is exact, but only of living threads, and a
 * JVM ends its idle compilers. The process's own count has all threads, rounded down by up to 20 ms.
 */
export function cpuSeconds(pid: number): number {
  return sum(pid, (each) => {
    const threads = readdirSync(`/proc/${each}/task`)
    const living = threads.reduce((total, thread) => total + nanosecondsOf(each, thread), 0)
    return Math.max(living / 1e9, ticksOf(each) / TICKS_PER_SECOND)
  })
}

/** How often the living threads of a process and its children have gone to sleep, and so have had to be woken. */
export function wakeUps(pid: number): number {
  return sum(pid, (each) => {
    let total = 0
    for (const thread of readdirSync(`/proc/${each}/task`)) {
      unlessEnded(() => {
        const status = readFileSync(`/proc/${each}/task/${thread}/status`, 'utf8')
        total += Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1])
      })
    }
    return total
  })
}

/** Resident memory now of a process and its children. */
export function residentMib(pid: number): number {
  return statusMib(pid, /VmRSS:\s+(\d+)/)
}

/** The part of that which is no file's pages. Processes share Node's binary, so `residentMib` counts it for each. */
export function privateMib(pid: number): number {
  return statusMib(pid, /RssAnon:\s+(\d+)/)
}

/** The most resident memory that a process and each of its children have had, added up. */
export function peakResidentMib(pid: number): number {
  return statusMib(pid, /VmHWM:\s+(\d+)/)
}

/** What processes and their children have had the kernel read from a disk, and not found in the page cache. */
export function diskReadBytes(pids: readonly number[]): number {
  const of = (pid: number): number =>
    Number(/^read_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1])
  return pids.reduce((total, pid) => total + sum(pid, of), 0)
}

/** Signals processes and their children. One that has ended does not keep the signal from the others. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    unlessEnded(() => {
      for (const each of treeOf(pid)) unlessEnded(() => kill(each, signal))
    })
  }
}

/** False once it has exited, or a signal has ended it. */
export function isRunning({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode === null && signalCode === null
}

/** Calls `cleanUp` however this process ends, short of SIGKILL. */
export function atExit(cleanUp: () => void): void {
  process.once('exit', cleanUp)
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130))
}

function unlessEnded(work: () => void): void {
  try {
    work()
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined
    if (code !== 'ENOENT' && code !== 'ESRCH') throw error
  }
}

/** `utime` and `stime`, which follow a name that may hold spaces. */
function ticksOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11)
  return Number(user) + Number(system)
}

function nanosecondsOf(pid: number, thread: string): number {
  try {
    return Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[0])
  } catch {
    // The thread has ended since it was listed.
    return 0
  }
}

function statusMib(pid: number, field: RegExp): number {
  return sum(pid, (each) => {
    const status = readFileSync(`/proc/${each}/status`, 'utf8')
    const [, kibibytes] = field.exec(status) ?? []
    return (Number(kibibytes) * 1024) / MEBIBYTE
  })
}

function sum(pid: number, figureOf: (pid: number) => number): number {
  return treeOf(pid).reduce((total, each) => total + figureOf(each), 0)
}

/** A process and all that it has started. */
export function treeOf(pid: number): number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ')
  return [pid, ...children.filter((text) => text !== '').flatMap((text) => treeOf(Number(text)))]
}
