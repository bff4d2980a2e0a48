// `exec --docker` from its flags to its last line. It has no cluster of its own.

import { exitCodes } from '@actorlog/cli/command-parts'
import { execOutput, outcomeTeller } from '@actorlog/cli/exec'
import type { Io } from '@actorlog/cli/io'
import { runnerLinesOf } from '@actorlog/test-traces/spans'
import { RECORDS_VARIABLE } from '@actorlog/test-traces/trace'
import { jsonLine, printable } from '@actorlog/user-io/text'
import {
  brokerChoices,
  listIn,
  refuseClusterFlags,
  runOnEngine,
} from '../exec-testcontainers/without-cluster.ts'
import { buildId } from './own-package.ts'
import { startProxy } from './start-proxy.ts'
import { buildOwnImage, reachEngine } from './user-engine.ts'

type Flags = Readonly<Record<string, unknown>>

export async function executeWithDocker(
  io: Io,
  words: readonly string[],
  flags: Flags,
): Promise<number> {
  refuseClusterFlags(io, '--docker', ['docker', 'dockerKeep'])
  const { timing, kafkaVersion } = brokerChoices(io, flags)
  const output = execOutput(io, flags)
  const variables = {
    ...(output.trace?.hasRecords && { [RECORDS_VARIABLE]: '1' }),
    ...(timing && { ACTORLOG_TIMING: timing }),
    ...(kafkaVersion && { ACTORLOG_KAFKA_VERSION: kafkaVersion }),
  }
  const { say, warn } = output
  using engine = await reachEngine(io)
  const ownImage = `actorlog-stand-in:${buildId(io.program)}`
  const build = (): Promise<void> =>
    buildOwnImage(io, engine, { tag: ownImage, variant: 'stand-in' }, output)
  if (!(await engine.hasImage(ownImage))) await build()
  if (io.interrupted.aborted) return exitCodes.interrupted
  const [images, kept] = [listIn(flags['testcontainersImage']), listIn(flags['dockerKeep'])]
  await using proxy = await startProxy(io, {
    engine,
    ownImage,
    buildOwnImage: build,
    images,
    kept,
    variables,
    warn,
  })
  say(printable(`Kafka containers at ${engine.address.text} get the image ${ownImage}`))
  if (output.json && !output.quiet) io.stderr.write(jsonLine({ event: 'ready', image: ownImage }))
  const hasTiming = timing !== undefined
  using lines = runnerLinesOf(words, output)
  const tellOutcome = outcomeTeller(io, undefined, { ...output, hasTiming, lines, keep: undefined })
  const code = await runOnEngine(io, words, proxy, lines)
  await tellOutcome(code, await proxy.finish())
  return code ?? exitCodes.done
}
