// `exec --testcontainers --no-cluster` from its flags to its last line.

import { exitCodes } from '@actorlog/cli/command-parts'
import { brokerLog, execOutput, outcomeTeller } from '@actorlog/cli/exec'
import type { Io } from '@actorlog/cli/io'
import { runnerLinesOf } from '@actorlog/test-traces/spans'
import { jsonLine, printable } from '@actorlog/user-io/text'
import { startEngine } from './start-engine.ts'
import { brokerChoices, listIn, refuseClusterFlags, runOnEngine } from './without-cluster.ts'

export async function executeWithEngine(
  io: Io,
  words: readonly string[],
  flags: Readonly<Record<string, unknown>>,
): Promise<number> {
  refuseClusterFlags(io, '--no-cluster', ['testcontainers', 'brokerWarnings'])
  const shared = brokerChoices(io, flags)
  const output = execOutput(io, flags)
  const { say, warn } = output
  const { onLog, flush } = brokerLog(io, flags, output)
  const images = listIn(flags['testcontainersImage'])
  const keepsRecords = output.trace?.hasRecords === true
  await using engine = await startEngine({
    io,
    onLog,
    warn,
    shared,
    keepsRecords,
    images,
    name: undefined,
  })
  say(printable(`Testcontainers finds actorlog at DOCKER_HOST=${engine.env['DOCKER_HOST']}`))
  if (output.json && !output.quiet) io.stderr.write(jsonLine({ event: 'ready' }))
  const hasTiming = shared.timing !== undefined
  using lines = runnerLinesOf(words, output)
  const tellOutcome = outcomeTeller(io, undefined, { ...output, hasTiming, lines, keep: undefined })
  const code = await runOnEngine(io, words, engine, lines)
  flush()
  await tellOutcome(code, await engine.finish())
  return code ?? exitCodes.done
}
