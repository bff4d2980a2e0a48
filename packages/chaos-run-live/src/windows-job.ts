// A job object of Windows, through `node:ffi`: a process with all that it starts. The system ends them
// when the job's handle is closed, as it is even if this process is killed.

import type * as Ffi from 'node:ffi'
import { withFfi } from '@actorlog/io-node'

/** The processes of one command. */
export interface Job {
  kill(): void
  suspend(): void
  resume(): void
  close(): void
}

type Calls = ReturnType<typeof openCalls>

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
  const calls = withFfi(openCalls)
  return typeof calls === 'string' ? calls : (pid) => jobOf(calls, pid)
}

/** Handles are declared as integers, and structures are typed arrays in their 64-bit layout. */
function openCalls({ dlopen }: typeof Ffi) {
  const kernel = dlopen('kernel32.dll', {
    CreateJobObjectW: { arguments: ['int64', 'int64'], return: 'int64' },
    SetInformationJobObject: { arguments: ['int64', 'int32', 'buffer', 'uint32'], return: 'int32' },
    QueryInformationJobObject: {
      arguments: ['int64', 'int32', 'buffer', 'uint32', 'int64'],
      return: 'int32',
    },
    AssignProcessToJobObject: { arguments: ['int64', 'int64'], return: 'int32' },
    TerminateJobObject: { arguments: ['int64', 'uint32'], return: 'int32' },
    OpenProcess: { arguments: ['uint32', 'int32', 'uint32'], return: 'int64' },
    GetProcessTimes: {
      arguments: ['int64', 'buffer', 'buffer', 'buffer', 'buffer'],
      return: 'int32',
    },
    CreateToolhelp32Snapshot: { arguments: ['uint32', 'uint32'], return: 'int64' },
    Process32FirstW: { arguments: ['int64', 'buffer'], return: 'int32' },
    Process32NextW: { arguments: ['int64', 'buffer'], return: 'int32' },
    CloseHandle: { arguments: ['int64'], return: 'int32' },
  })
  const nt = dlopen('ntdll.dll', {
    NtSuspendProcess: { arguments: ['int64'], return: 'int32' },
    NtResumeProcess: { arguments: ['int64'], return: 'int32' },
  })
  return { ...kernel.functions, ...nt.functions }
}

function jobOf(calls: Calls, pid: number): Job | undefined {
  const job = calls.CreateJobObjectW(0n, 0n)
  const limits = new Uint32Array(LIMITS.words)
  limits[LIMITS.flagsAt] = LIMITS.flags
  if (
    !calls.SetInformationJobObject(job, LIMITS.kind, limits, limits.byteLength) ||
    !adopt(calls, job, pid)
  ) {
    calls.CloseHandle(job)
    return undefined
  }
  // Suspensions are counted, and an open handle keeps the id from being used again.
  const suspended = new Map<number, bigint>()
  const resume = (): void => {
    for (const handle of suspended.values()) {
      calls.NtResumeProcess(handle)
      calls.CloseHandle(handle)
    }
    suspended.clear()
  }
  return {
    kill: () => void calls.TerminateJobObject(job, KILLED),
    suspend() {
      for (const member of membersOf(calls, job)) {
        const handle = suspended.has(member) ? 0n : calls.OpenProcess(ACCESS, 0, member)
        if (handle === 0n) continue
        calls.NtSuspendProcess(handle)
        suspended.set(member, handle)
      }
    },
    resume,
    close() {
      calls.CloseHandle(job)
      resume()
    },
  }
}

/** Node cannot start a process inside a job, so those that it has started in the meantime are added too. */
function adopt(calls: Calls, job: bigint, pid: number, parentStart = 0n): boolean {
  const handle = calls.OpenProcess(ACCESS, 0, pid)
  if (handle === 0n) return false
  try {
    const [start, unused] = [new BigUint64Array(1), new BigUint64Array(1)]
    calls.GetProcessTimes(handle, start, unused, unused, unused)
    const [startedAt = 0n] = start
    // An older process is the child of an earlier owner of its parent's id.
    if (startedAt < parentStart || !calls.AssignProcessToJobObject(job, handle)) return false
    const children = childrenOf(calls, pid)
    const members = membersOf(calls, job)
    for (const child of children) if (!members.includes(child)) adopt(calls, job, child, startedAt)
    return true
  } finally {
    calls.CloseHandle(handle)
  }
}

function childrenOf(calls: Calls, pid: number): number[] {
  const children: number[] = []
  const snapshot = calls.CreateToolhelp32Snapshot(SNAPSHOT_OF_PROCESSES, 0)
  const entry = new Uint32Array(ENTRY.words)
  entry[0] = entry.byteLength
  for (
    let has = calls.Process32FirstW(snapshot, entry);
    has;
    has = calls.Process32NextW(snapshot, entry)
  )
    if (entry[ENTRY.parentAt] === pid) children.push(entry[ENTRY.pidAt] ?? 0)
  calls.CloseHandle(snapshot)
  return children
}

function membersOf(calls: Calls, job: bigint): number[] {
  const list = new BigUint64Array(1 + PROCESS_IDS.max)
  calls.QueryInformationJobObject(job, PROCESS_IDS.kind, list, list.byteLength, 0n)
  const [, count = 0] = new Uint32Array(list.buffer)
  return Array.from(list.subarray(1, 1 + count), Number)
}
