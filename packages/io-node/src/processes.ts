// Whether another process on this machine is alive; files of dead ones can be taken over.
import * as fs from 'node:fs'
import * as process from 'node:process'

/** False also for a zombie, where the system reports it. */
export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
  return stateOf(pid) !== 'Z'
}

/** The letter of a process's state on Linux; undefined elsewhere. */
function stateOf(pid: number): string | undefined {
  // Under Wine, /proc has the host's processes, and a zombie there may have the same pid.
  if (process.platform === 'win32') return undefined
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The name in parentheses may contain anything; the state is the first field after it.
    return stat.slice(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3)
  } catch {
    // The process ended just now, or there is no /proc: the signal's result is all we know.
    return undefined
  }
}
