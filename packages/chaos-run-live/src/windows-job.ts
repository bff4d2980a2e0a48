// A job object of Windows, through the optional package koffi: a process with all that it starts. The system ends them
// when the job's handle is closed, as it is even if this process is killed.

import { createRequire } from 'node:module'

/** The processes of one command. */
export interface Job {
  kill(): void
  suspend(): void
  resume(): void
  close(): void
}

type NativeFunction = (...values: (number | ArrayBufferView)[]) => number

/** The part of koffi that is used; its types are missing where it is not installed. */
interface Koffi {
  load(library: string): { func(declaration: string): NativeFunction }
}

/** Handles are declared as integers, and structures are typed arrays in their 64-bit layout. */
const DECLARATIONS = {
  createJob: 'intptr_t CreateJobObjectW(intptr_t, intptr_t)',
  setJob: 'int SetInformationJobObject(intptr_t, int, void *, uint32_t)',
  queryJob: 'int QueryInformationJobObject(intptr_t, int, void *, uint32_t, intptr_t)',
  assign: 'int AssignProcessToJobObject(intptr_t, intptr_t)',
  terminateJob: 'int TerminateJobObject(intptr_t, uint32_t)',
  open: 'intptr_t OpenProcess(uint32_t, int, uint32_t)',
  times: 'int GetProcessTimes(intptr_t, void *, void *, void *, void *)',
  snapshot: 'intptr_t CreateToolhelp32Snapshot(uint32_t, uint32_t)',
  first: 'int Process32FirstW(intptr_t, void *)',
  next: 'int Process32NextW(intptr_t, void *)',
  close: 'int CloseHandle(intptr_t)',
  suspend: 'int NtSuspendProcess(intptr_t)',
  resume: 'int NtResumeProcess(intptr_t)',
} as const

type Calls = Record<keyof typeof DECLARATIONS, NativeFunction>

/** JOBOBJECT_EXTENDED_LIMIT_INFORMATION, with KILL_ON_JOB_CLOSE, and BREAKAWAY_OK for daemons that ask for it. */
const LIMITS = { kind: 9, words: 36, flagsAt: 4, flags: 0x2000 | 0x800 }
/** JOBOBJECT_BASIC_PROCESS_ID_LIST. */
const PROCESS_IDS = { kind: 3, max: 4096 }
/** PROCESSENTRY32W. */
const ENTRY = { words: 142, pidAt: 2, parentAt: 8 }
const SNAPSHOT_OF_PROCESSES = 2
/** TERMINATE, SET_QUOTA, SUSPEND_RESUME and QUERY_LIMITED_INFORMATION. */
const ACCESS = 0x1 | 0x100 | 0x800 | 0x1000
/** As a shell reports SIGKILL. */
const KILLED = 137

/** A function that puts a process into a new job, unless it has ended; or why there are no jobs. */
export function loadJobs(): ((pid: number) => Job | undefined) | string {
  if (!process.arch.includes('64')) return 'Node.js is not a 64-bit program'
  try {
    const koffi: Koffi = createRequire(import.meta.url)(`@koromix/koffi-win32-${process.arch}`)
    const [kernel, nt] = [koffi.load('kernel32.dll'), koffi.load('ntdll.dll')]
    const calls = Object.fromEntries(
      Object.entries(DECLARATIONS).map(([name, text]) => [
        name,
        (text.includes(' Nt') ? nt : kernel).func(text),
      ]),
    ) as Calls
    return (pid) => jobOf(calls, pid)
  } catch (error) {
    const [cause] = (error instanceof Error ? error.message : String(error)).split('\n')
    return `the optional package koffi cannot be loaded: ${cause}`
  }
}

function jobOf(calls: Calls, pid: number): Job | undefined {
  const job = calls.createJob(0, 0)
  const limits = new Uint32Array(LIMITS.words)
  limits[LIMITS.flagsAt] = LIMITS.flags
  if (!calls.setJob(job, LIMITS.kind, limits, limits.byteLength) || !adopt(calls, job, pid)) {
    calls.close(job)
    return undefined
  }
  // Suspensions are counted, and an open handle keeps the id from being used again.
  const suspended = new Map<number, number>()
  const resume = (): void => {
    for (const handle of suspended.values()) {
      calls.resume(handle)
      calls.close(handle)
    }
    suspended.clear()
  }
  return {
    kill: () => void calls.terminateJob(job, KILLED),
    suspend() {
      for (const member of membersOf(calls, job)) {
        const handle = suspended.has(member) ? 0 : calls.open(ACCESS, 0, member)
        if (handle === 0) continue
        calls.suspend(handle)
        suspended.set(member, handle)
      }
    },
    resume,
    close() {
      calls.close(job)
      resume()
    },
  }
}

/** Node cannot start a process inside a job, so those that it has started in the meantime are added too. */
function adopt(calls: Calls, job: number, pid: number, parentStart = 0n): boolean {
  const handle = calls.open(ACCESS, 0, pid)
  if (handle === 0) return false
  try {
    const [start, unused] = [new BigUint64Array(1), new BigUint64Array(1)]
    calls.times(handle, start, unused, unused, unused)
    const [startedAt = 0n] = start
    // An older process is the child of an earlier owner of its parent's id.
    if (startedAt < parentStart || !calls.assign(job, handle)) return false
    const children = childrenOf(calls, pid)
    const members = membersOf(calls, job)
    for (const child of children) if (!members.includes(child)) adopt(calls, job, child, startedAt)
    return true
  } finally {
    calls.close(handle)
  }
}

function childrenOf(calls: Calls, pid: number): number[] {
  const children: number[] = []
  const snapshot = calls.snapshot(SNAPSHOT_OF_PROCESSES, 0)
  const entry = new Uint32Array(ENTRY.words)
  entry[0] = entry.byteLength
  for (let has = calls.first(snapshot, entry); has; has = calls.next(snapshot, entry))
    if (entry[ENTRY.parentAt] === pid) children.push(entry[ENTRY.pidAt] ?? 0)
  calls.close(snapshot)
  return children
}

function membersOf(calls: Calls, job: number): number[] {
  const list = new BigUint64Array(1 + PROCESS_IDS.max)
  calls.queryJob(job, PROCESS_IDS.kind, list, list.byteLength, 0)
  const [, count = 0] = new Uint32Array(list.buffer)
  return Array.from(list.subarray(1, 1 + count), Number)
}
