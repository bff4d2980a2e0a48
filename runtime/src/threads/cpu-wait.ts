// How long a thread has waited for a CPU, and has had one. Only Linux tells.
import { readFileSync, readlinkSync } from 'node:fs'
import { basename } from 'node:path'
import type { Millis } from '@actorlog/io-interfaces'

/** The operating system's id of the calling thread, or 0 if it is unknown. */
export function ownTaskId(): number {
  try {
    return Number(basename(readlinkSync('/proc/thread-self')))
  } catch {
    return 0
  }
}

/** The time for which that thread of this process was ready to run but did not, since it began. */
export function cpuWaitOf(taskId: number): Millis | undefined {
  return schedulerTime(taskId, 1)
}

/** The time for which it ran. */
export function cpuTimeOf(taskId: number): Millis | undefined {
  return schedulerTime(taskId, 0)
}

function schedulerTime(taskId: number, field: number): Millis | undefined {
  try {
    const ns = readFileSync(`/proc/self/task/${taskId}/schedstat`, 'utf8').split(' ')[field]
    return ns === undefined ? undefined : Number(ns) / 1e6
  } catch {
    return undefined
  }
}
