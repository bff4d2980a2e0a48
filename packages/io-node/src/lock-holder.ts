// The text in a `.lock` file: its holder's process and thread, by id and start time (ids are reused). It names the
// holder in messages, and is the whole lock for holders without the system's: earlier releases, which also respect our
// text, and machines without file locks. Apache Kafka leaves the file empty.

import fs from 'node:fs'
import process from 'node:process'
import { threadId } from 'node:worker_threads'
import { isProcessAlive } from './processes.ts'

interface Holder {
  readonly pid: number
  /** When the process started, in the system's units; undefined if unknown. */
  readonly started?: string | undefined
  /** The thread's path in `/proc` and its start time; undefined if the system does not provide them. */
  readonly thread?: string | undefined
  readonly threadStarted?: string | undefined
  /** Node's id of the thread. */
  readonly threadId?: number
  /** It holds the system's lock as long as it lives. */
  readonly hasSystemLock?: boolean
}

/** The text that names this thread. */
export function ownHolderText(hasSystemLock: boolean): string {
  const { pid } = process
  const thread = threadOf()
  const threadStarted = thread && startOf(thread)
  const started = startOf(pid)
  const holder: Holder = { pid, started, thread, threadStarted, threadId, hasSystemLock }
  return JSON.stringify(holder)
}

/** Who holds the system's lock on a file with this text. */
export function describeHolder(text: string): string {
  const holder = parse(text)
  return holder === undefined ? 'another process (Apache Kafka?)' : `process ${holder.pid}`
}

/** Whether the text names another thread of this process. */
export function isOtherThread(text: string): boolean {
  const holder = parse(text)
  return holder?.pid === process.pid && holder.threadId !== threadId
}

/** A description of the live holder of the file; undefined if it has none. `isLocked`: we have the system's lock. */
export function liveHolder(path: string, text: string, isLocked: boolean): string | undefined {
  const holder = parse(text)
  if (holder === undefined) return isLocked ? undefined : kafkaHolder(path)
  if (isLocked && holder.hasSystemLock === true) return undefined
  if (holder.pid === process.pid) {
    // Where the system lists no threads, the holder counts as dead: a terminated worker cannot remove its text.
    const { thread, threadStarted } = holder
    const lives = thread !== undefined && threadStarted !== undefined
    return lives && startOf(thread) === threadStarted ? 'a thread of this process' : undefined
  }
  if (!isProcessAlive(holder.pid)) return undefined
  const started = startOf(holder.pid)
  if (holder.started !== undefined && started !== undefined && holder.started !== started) {
    return undefined
  }
  return `process ${holder.pid}`
}

/** This thread, as a path below `/proc` (Linux). */
function threadOf(): string | undefined {
  try {
    return fs.readlinkSync('/proc/thread-self')
  } catch {
    return undefined
  }
}

function parse(text: string): Holder | undefined {
  try {
    const holder = JSON.parse(text) as Partial<Holder> | null
    return Number.isInteger(holder?.pid) ? (holder as Holder) : undefined
  } catch {
    return undefined // Empty, as Kafka leaves it, or not one of our lock files.
  }
}

/** The process that holds a POSIX lock on the file, if the system lists locks (Linux). */
function kafkaHolder(path: string): string | undefined {
  const locks = read('/proc/locks')
  const inode = fs.statSync(path, { throwIfNoEntry: false })?.ino
  if (locks === undefined || inode === undefined) return undefined
  for (const line of locks.split('\n')) {
    // 1: POSIX  ADVISORY  WRITE 4711 fe:00:131083 0 EOF
    const [, kind, , , pid, place] = line.trim().split(/\s+/)
    if (kind === 'POSIX' && place?.endsWith(`:${inode}`)) return `process ${pid} (Kafka?)`
  }
  return undefined
}

/** The boot id and clock tick at which a process or thread started (Linux), to detect reused ids. */
function startOf(pid: number | string): string | undefined {
  const boot = read('/proc/sys/kernel/random/boot_id')?.trim()
  const stat = read(`/proc/${pid}/stat`)
  // The name in parentheses may contain anything; the start time is the 20th field after it.
  const ticks = stat?.slice(stat.lastIndexOf(')') + 2).split(' ')[19]
  return boot === undefined || ticks === undefined ? undefined : `${boot}/${ticks}`
}

function read(path: string): string | undefined {
  try {
    return fs.readFileSync(path, 'utf8')
  } catch (error) {
    // ESRCH: the process or thread ended while its `/proc` entry was being read.
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ESRCH') return undefined
    throw error
  }
}
