// Runs the commands of `expect`, which check stores outside the cluster.

import type { ApplicationFinding } from '@actorlog/chaos/application'
import type { Plan } from '@actorlog/chaos/plan'
import { shellWord } from '../output/printable.ts'
import { outputTail } from './output-tail.ts'
import { ProcessGroup } from './process-group.ts'
import { messageOf, type RunContext, slept } from './run-context.ts'

const COMMAND_MS = 60_000
/** The shell's exit codes for a command that it could not run. */
const NOT_RUN = [126, 127]

/** A finding for each command that fails, and a reason for each that could not say. */
export async function runExpectCommands(
  context: RunContext,
  plan: Plan,
  fed: number,
): Promise<{ readonly findings: ApplicationFinding[]; readonly inconclusive: string[] }> {
  const findings: ApplicationFinding[] = []
  const inconclusive: string[] = []
  const env = { ...context.env, ACTORLOG_FED: String(fed) }
  for (const expectation of plan.expect ?? []) {
    if (!('command' in expectation)) continue
    const { command } = expectation
    const line = typeof command === 'string' ? command : command.map(shellWord).join(' ')
    const words = typeof command === 'string' ? ['/bin/sh', '-c', command] : command
    try {
      const running = await ProcessGroup.start(words, { env, stdio: ['ignore', 'pipe', 'pipe'] })
      const tail = outputTail(running.child, undefined)
      const exit = await Promise.race([running.exited, slept(COMMAND_MS, context.signal)])
      await running.stop(0)
      const output = await tail()
      if (typeof exit === 'boolean') throw new Error(`it did not end within ${COMMAND_MS / 1000} s`)
      if (NOT_RUN.includes(exit.code)) throw new Error(output.at(-1) ?? exit.text)
      if (exit.code === 0) continue
      findings.push({
        check: 'command-failed',
        severity: 'violation',
        blame: 'application',
        summary: `the check \`${line}\` ${exit.text}`,
        count: 0,
        story: [],
        output,
      })
    } catch (error) {
      inconclusive.push(`the check \`${line}\` gave no result: ${messageOf(error)}`)
    }
  }
  return { findings, inconclusive }
}
