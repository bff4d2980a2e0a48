// The limits that the system sets for this process. Only that of descriptors is known outside Linux.
import { readFileSync } from 'node:fs'
import process from 'node:process'
import { descriptorLimit } from './descriptors.ts'

/** Each is Infinity where there is none, or it is unknown. */
export interface MachineLimits {
  /** `ulimit -n` */
  readonly descriptors: number
  /** `ulimit -f` */
  readonly fileBytes: number
  /** `ulimit -v` */
  readonly addressBytes: number
  /** `ulimit -d` */
  readonly dataBytes: number
  /** `ulimit -u`, which counts the threads of all of the user's processes. */
  readonly userThreads: number
  /** What `pids.max` of the control group has left. */
  readonly groupThreads: number
  /** That of the control group. */
  readonly memoryBytes: number
}

export function machineLimits(): MachineLimits {
  const table = textOf('/proc/self/limits')
  const soft = (name: string): number =>
    limitIn(new RegExp(`^Max ${name} +(\\d+)`, 'm').exec(table)?.[1])
  return {
    descriptors: descriptorLimit(),
    fileBytes: soft('file size'),
    addressBytes: soft('address space'),
    dataBytes: soft('data size'),
    // The system does not hold root to it.
    userThreads: process.getuid?.() === 0 ? Number.POSITIVE_INFINITY : soft('processes'),
    groupThreads: groupThreads(),
    memoryBytes: process.constrainedMemory() || Number.POSITIVE_INFINITY,
  }
}

function groupThreads(): number {
  const groups = textOf('/proc/self/cgroup')
  const first = /^\d+:pids:(.*)$/m.exec(groups)?.[1]
  const folder = `/sys/fs/cgroup${first === undefined ? (/^0::(.*)$/m.exec(groups)?.[1] ?? '') : `/pids${first}`}`
  return limitIn(textOf(`${folder}/pids.max`)) - Number(textOf(`${folder}/pids.current`))
}

function limitIn(text = ''): number {
  return /^\d/.test(text) ? Number(text) : Number.POSITIVE_INFINITY
}

/** Empty where the system has no such file. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
