// Child processes on Windows. A command may be a batch file, such as `npm`, which only cmd.exe runs. There are no
// process groups and no signals: a job object stands for the group, and nothing stands for SIGTERM.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { spawn as spawnEscaped } from 'cross-spawn'
import { NotStartedError } from './not-started-error.ts'
import type {
  CommandEnd,
  CommandLine,
  Environment,
  ProcessOptions,
  ProcessSystem,
  ProcessTree,
} from './process-system.ts'
import { type Job, loadJobs } from './windows-job.ts'
import { findProgram } from './windows-programs.ts'

/** cmd.exe ends a line at a line break, and a batch file reads its arguments again, now without their escapes. */
const UNSAFE_FOR_BATCH = /[\r\n]|".*[&|<>^]/
const BATCH_FILE = /\.(bat|cmd)$/i
const BUILT_IN =
  /^(call|cd|chdir|copy|del|dir|echo|erase|exit|for|if|md|mkdir|move|popd|pushd|rd|rem|ren|rename|rmdir|set|start|type)\b/i
/** Variables and quotes as sh has them, outside double quotes for the latter; cmd.exe passes them on as text. */
const FOR_SH = /\$[({]|\$[A-Z_]{2}|^(?:[^"]|"[^"]*")*'/

/** `newJob` creates a job, or says why there are none. */
export function windowsProcesses(newJob: ReturnType<typeof loadJobs> = loadJobs()): ProcessSystem {
  return {
    missingSignals: {
      SIGTERM: 'Windows has no SIGTERM',
      ...(typeof newJob === 'string' && { SIGSTOP: `Windows has no SIGSTOP, and ${newJob}` }),
    },
    spawn(command, options) {
      const child = start(command, options)
      const isAlone = options.isForeground === true || typeof newJob === 'string'
      const job = isAlone || child.pid === undefined ? undefined : newJob(child.pid)
      const tree = treeOf(child, job, options)
      if (isAlone || job !== undefined) return tree
      return {
        ...tree,
        whyNoPause: 'Windows has no SIGSTOP, and the process could not join a job object',
      }
    },
    whyNotRun,
  }
}

function start(command: CommandLine, { env, stdio }: ProcessOptions): ChildProcess {
  // Not hidden: that gives it a console of its own, and Node aborts in one that has no title.
  const options = { env, stdio }
  if (typeof command === 'string') return spawn(command, { ...options, shell: true })
  const [program = '', ...words] = command
  const file = findProgram(program, env)
  if (file === undefined) throw new NotStartedError(program, undefined)
  if (BATCH_FILE.test(file) && UNSAFE_FOR_BATCH.test(words.join(' ')))
    throw new NotStartedError(
      program,
      undefined,
      'a batch file cannot take arguments with a line break, or with & | < > ^ after a double quote',
    )
  try {
    return spawnEscaped(program, words, options)
  } catch (cause) {
    // cross-spawn refuses what it cannot escape for cmd.exe, such as a path with ^ or %.
    if (cause instanceof TypeError) throw new NotStartedError(program, cause, cause.message)
    throw cause
  }
}

function treeOf(child: ChildProcess, job: Job | undefined, { stdio }: ProcessOptions): ProcessTree {
  return {
    child,
    signal(signal) {
      // This process is interrupted only through its console, so a command that shares it has had its Ctrl-C.
      if (signal === 'SIGTERM' && stdio === 'inherit') return
      if (signal === 'SIGSTOP') job?.suspend()
      else if (signal === 'SIGCONT') job?.resume()
      else if (job === undefined) killTree(child)
      else job.kill()
    },
    release: () => job?.close(),
  }
}

/** Without a job, descendants are found by their parents, so only while those live. */
function killTree(child: ChildProcess): void {
  if (child.exitCode !== null || child.signalCode !== null) return
  const taskkill = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe')
  spawnSync(taskkill, ['/pid', String(child.pid), '/t', '/f'], {
    stdio: 'ignore',
    windowsHide: true,
  })
  child.kill('SIGKILL')
}

/** cmd.exe has no exit code of its own for a program that it does not find. */
function whyNotRun(
  command: CommandLine,
  { code }: CommandEnd,
  env: Environment,
): string | undefined {
  if (code === 0 || typeof command !== 'string') return undefined
  if (FOR_SH.test(command))
    return 'it is written for sh, and Windows runs it with cmd.exe; give it as a list of words'
  const [, quoted, plain] = /^[\s(@]*(?:"([^"]*)"|([^\s&|<>]*))/.exec(command) ?? []
  const program = quoted ?? plain ?? ''
  const isFound =
    BUILT_IN.test(program) || program.includes('%') || findProgram(program, env) !== undefined
  return isFound ? undefined : `'${program}' was not found`
}
