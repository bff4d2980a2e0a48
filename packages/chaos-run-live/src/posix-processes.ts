// Child processes on Linux and macOS: a command gets a process group, and signals go to that.

import { spawn } from 'node:child_process'
import { groupOf } from './connection-owner.ts'
import { NOT_EXECUTABLE, NOT_FOUND } from './not-started-error.ts'
import type {
  CommandEnd,
  CommandLine,
  ProcessOptions,
  ProcessSystem,
  ProcessTree,
} from './process-system.ts'

/** Waits until its stdin closes, as it does even if this process is killed, and then kills the group. */
const WATCHDOG = 'read line; kill -s KILL -- "-$0"'

export const posixProcesses: ProcessSystem = {
  missingSignals: {},
  spawn: spawnGroup,
  whyNotRun,
}

function whyNotRun(_: CommandLine, { code, output }: CommandEnd): string | undefined {
  if (code !== NOT_EXECUTABLE && code !== NOT_FOUND) return undefined
  const line = output.at(-1) ?? `exited with code ${code}`
  // If a folder of PATH cannot be searched, dash has the right exit code for a missing program, but these words.
  return code === NOT_FOUND ? line.replace(/Permission denied$/, 'not found') : line
}

function spawnGroup(command: CommandLine, options: ProcessOptions): ProcessTree {
  const [program = '', ...words] =
    typeof command === 'string' ? ['/bin/sh', '-c', command] : command
  const detached = options.isForeground !== true
  const child = spawn(program, words, { env: options.env, stdio: options.stdio, detached })
  const { pid } = child
  const watchdog =
    detached && pid !== undefined
      ? spawn('/bin/sh', ['-c', WATCHDOG, String(pid)], {
          stdio: ['pipe', 'ignore', 'ignore'],
          detached: true,
        })
      : undefined
  // Without a shell there is no watchdog; every other path still ends the group.
  watchdog?.on('error', () => {})
  return {
    child,
    signal(signal, member) {
      if (pid === undefined) return
      // The id of a process that has left the group may be used again.
      const own = member !== undefined && groupOf(member) === pid ? member : undefined
      try {
        process.kill(own ?? (detached ? -pid : pid), signal)
      } catch {
        // The group is empty.
      }
    },
    release: () => void watchdog?.kill('SIGKILL'),
  }
}
