// What differs between operating systems in running a user's command.

import type { ChildProcess, StdioOptions } from 'node:child_process'
import type { ApplicationWorld } from '@actorlog/chaos-run/runner'

/** The variables of a process. */
export type Environment = Readonly<Record<string, string | undefined>>

/** A program and its arguments, or a line for the system's shell. */
export type CommandLine = string | readonly string[]

/** How a command is started. */
export interface ProcessOptions {
  readonly env: Environment
  readonly stdio: StdioOptions
  /** Stays in this process's group, which it needs to use the terminal; only the command itself gets signals. */
  readonly isForeground?: boolean
}

/** The signals that are sent to a command. */
export type Signal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'

/** A command's first process, and those that it starts. */
export interface ProcessTree {
  readonly child: ChildProcess
  /** Why these cannot be paused, on a system where others can. */
  readonly whyNoPause?: string
  /** Reaches all of them; or only `member`, where the system can tell that it is one of them. */
  signal(signal: Signal, member?: number): void
  /** Frees what would have ended them together with this process. */
  release(): void
}

/** The exit code of a command, and the last lines that it has written. */
export interface CommandEnd {
  readonly code: number
  readonly output: readonly string[]
}

/** Child processes on one operating system. */
export interface ProcessSystem {
  readonly missingSignals: NonNullable<ApplicationWorld['missingSignals']>
  /** A failure to start is thrown, or is the child's `error` event. */
  spawn(command: CommandLine, options: ProcessOptions): ProcessTree
  /** The cause, if a command that has ended so was not run at all, or not as it was meant. */
  whyNotRun(command: CommandLine, end: CommandEnd, env: Environment): string | undefined
}

/** That of this machine. */
export async function processSystem(): Promise<ProcessSystem> {
  return process.platform === 'win32'
    ? (await import('./windows-processes.ts')).windowsProcesses()
    : (await import('./posix-processes.ts')).posixProcesses
}
