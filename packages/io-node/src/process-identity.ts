// Whether a pid that a file names still belongs to the same process. Systems give a pid out again, after a reboot and
// in a new container at once, so a signal to a remembered pid could end another program.

import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { uptime } from 'node:os'
import process from 'node:process'
import { isProcessAlive } from './processes.ts'

/** `ps` rounds a start to seconds. */
const SLACK_MS = 1_000
/** The time of the boot is computed from two clocks, which drift apart. */
const BOOT_SLACK_MS = 60_000
const ASK_MS = 10_000
/** Linux reports a start in hundredths of a second on every platform that Node runs on. */
const TICK_MS = 10

/** A process, as a file can remember it. */
export interface ProcessMark {
  readonly pid: number
  /** A wall-clock time at which the process was alive. A process that began later is another one. */
  readonly seenAt: number
  /** On Linux: the boot and the tick at which the process began. Unlike `seenAt`, it survives a change of the clock. */
  readonly birth?: string | undefined
}

/** What the system says about a process. */
export interface ProcessFacts {
  readonly parent: number
  /** Wall-clock milliseconds. */
  readonly startedAt: number
  readonly commandLine: string
  readonly isZombie: boolean
}

/** Marks a process that is known to be alive: this one, or its child. */
export function markProcess(pid: number): ProcessMark {
  return { pid, seenAt: Date.now(), birth: birthOf(pid) }
}

/** Outside Linux, a `sure` look at a process runs a program. A `quick` look runs none, and knows less there. */
export type ProcessLook = 'quick' | 'sure'

/** `unknown`: a process has the pid, and the system does not say when it began. */
export function identifyProcess(
  mark: ProcessMark,
  look: ProcessLook = 'sure',
): 'same' | 'gone' | 'unknown' {
  if (!isProcessAlive(mark.pid)) return 'gone'
  const birth = mark.birth === undefined ? undefined : birthOf(mark.pid)
  if (birth !== undefined) return birth === mark.birth ? 'same' : 'gone'
  const facts = look === 'sure' ? describeProcess(mark.pid) : fromProc(mark.pid)
  if (facts !== undefined)
    return facts.isZombie || facts.startedAt > mark.seenAt + SLACK_MS ? 'gone' : 'same'
  // A change of the clock looks like a reboot, so only a look that has tried everything goes by that.
  const isOfEarlierBoot = look === 'sure' && mark.seenAt < bootedAt() - BOOT_SLACK_MS
  return isOfEarlierBoot || !isProcessAlive(mark.pid) ? 'gone' : 'unknown'
}

/** Undefined if there is no such process, or the system does not say. Outside Linux, this runs a program. */
export function describeProcess(pid: number): ProcessFacts | undefined {
  if (!Number.isInteger(pid) || pid <= 0) return undefined
  return process.platform === 'win32' ? fromPowerShell(pid) : (fromProc(pid) ?? fromPs(pid))
}

function birthOf(pid: number): string | undefined {
  const ticks = statOf(pid)?.[19]
  return ticks && `${textOf('/proc/sys/kernel/random/boot_id')?.trim() ?? ''}/${ticks}`
}

function fromProc(pid: number): ProcessFacts | undefined {
  const stat = statOf(pid)
  if (stat === undefined) return undefined
  return {
    parent: Number(stat[1]),
    startedAt: bootedAt() + Number(stat[19]) * TICK_MS,
    commandLine: textOf(`/proc/${pid}/cmdline`)?.replaceAll('\0', ' ').trim() ?? '',
    isZombie: stat[0] === 'Z',
  }
}

function fromPs(pid: number): ProcessFacts | undefined {
  const columns = ['stat=', 'ppid=', 'lstart=', 'args='].flatMap((it) => ['-o', it])
  const line = outputOf('ps', ['-ww', ...columns, '-p', String(pid)])
  const [, state, parent, start, commandLine = ''] =
    /^(\S+) +(\d+) +(\w+ +\w+ +\d+ [\d:]+ \d+) *(.*)/.exec(line) ?? []
  const startedAt = Date.parse(`${start} UTC`)
  if (state === undefined || Number.isNaN(startedAt)) return undefined
  return { parent: Number(parent), startedAt, commandLine, isZombie: state.startsWith('Z') }
}

function fromPowerShell(pid: number): ProcessFacts | undefined {
  const script = `Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}' | ForEach-Object { $_.ParentProcessId; $_.CreationDate.ToUniversalTime().ToString('o'); $_.CommandLine }`
  const shell = `${process.env['SystemRoot'] ?? 'C:\\Windows'}\\System32\\WindowsPowerShell\\v1.0\\powershell.exe`
  const lines = outputOf(shell, ['-NoProfile', '-NonInteractive', '-Command', script])
  const [parent, start = '', commandLine = ''] = lines.split(/\r?\n/)
  const startedAt = Date.parse(start)
  if (Number.isNaN(startedAt)) return undefined
  return { parent: Number(parent), startedAt, commandLine, isZombie: false }
}

function outputOf(program: string, words: readonly string[]): string {
  const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC' }
  const options = { env, encoding: 'utf8', timeout: ASK_MS, windowsHide: true } as const
  return spawnSync(program, words, options).stdout?.trim() ?? ''
}

/** The fields behind the name, which is in parentheses and may contain anything. */
function statOf(pid: number): string[] | undefined {
  // On Windows, /proc is a folder of the current drive. Under Wine it has the host's processes, with other pids.
  if (process.platform === 'win32') return undefined
  const stat = textOf(`/proc/${pid}/stat`)
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ')
}

function bootedAt(): number {
  return Date.now() - uptime() * 1000
}

function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    // The process has ended, or there is no /proc.
    return undefined
  }
}
