// What `exec` waits for: its command, or the end of a fixture's stdin.

import type { StdioOptions } from 'node:child_process'
import { finished } from 'node:stream/promises'
import { ProcessGroup } from '@actorlog/chaos-run-live/processes'
import type { RunnerLines } from '@actorlog/test-traces/spans'
import type { Io } from '../io.ts'
import { relayStdout } from './relay-stdout.ts'

/** For a command that was asked to stop. */
const STOP_GRACE_MS = 10_000

/** Resolves to the exit code. */
export async function runCommand(
  io: Io,
  words: readonly string[],
  variables: Io['env'],
  lines: RunnerLines | undefined,
  onStart?: (pid: number) => void,
): Promise<number> {
  const isForeground = io.stdin.isTTY === true
  const [env, reader] = [{ ...variables, ...lines?.env }, lines?.stdout]
  const stdio: StdioOptions = reader ? ['inherit', 'pipe', 'inherit'] : 'inherit'
  const running = await ProcessGroup.start(words, { env, stdio, isForeground })
  if (running.child.pid !== undefined) onStart?.(running.child.pid)
  // A terminal sends Ctrl-C to the command too, which may use it for something else than ending.
  const stop = (): void => void running.stop(STOP_GRACE_MS)
  if (isForeground) process.once('SIGTERM', stop)
  else if (io.interrupted.aborted) stop()
  else io.interrupted.addEventListener('abort', stop)
  const { stdout } = running.child
  if (stdout !== null)
    await relayStdout(stdout, io.stdout, (chunk) => reader?.write(chunk), running.exited)
  const { code } = await running.exited
  process.off('SIGTERM', stop)
  return code
}

/** The pipe also closes when its owner is killed, and through Windows' `actorlog.cmd`, which passes on no signal. */
export async function stdinClosed({ stdin, interrupted }: Io): Promise<void> {
  // A broken pipe or a signal ends the cluster as the end of the input does.
  await finished(stdin.resume(), { writable: false, signal: interrupted }).catch(() => {})
  stdin.destroy()
}
