// What `exec --docker` and `exec --testcontainers --no-cluster` share: their only brokers are those of containers.

import { usageError } from '@actorlog/cli/command-parts'
import type { RunningEngine } from '@actorlog/cli/container-stand-in'
import { runCommand, stdinClosed } from '@actorlog/cli/exec'
import type { Io } from '@actorlog/cli/io'
import type { StartOptions } from '@actorlog/cli/start'
import { chosenKafkaVersion, chosenTiming, variableSource } from '@actorlog/cluster-api/start'
import { serveFacts } from '@actorlog/http-api'
import type { RunnerLines } from '@actorlog/test-traces/spans'
import { jsonLine } from '@actorlog/user-io/text'

type Flags = Readonly<Record<string, unknown>>

/** All other flags of `exec` describe its cluster. */
const FLAGS = [
  ...['cluster', 'testcontainersImage', 'timing', 'kafkaVersion', 'fixture', 'relayStderr'],
  'goJson',
  ...['allFacts', 'history', 'junit', 'trace', 'traceRecords', 'json', 'color', 'quiet', 'verbose'],
]

/** `own` are the further flags that go with `option`. */
export function refuseClusterFlags(io: Io, option: string, own: readonly string[]): void {
  const command = io.command?.()
  for (const each of command?.options ?? []) {
    const name = each.attributeName()
    if ([...FLAGS, ...own].includes(name) || command?.getOptionValueSource(name) !== 'cli') continue
    throw usageError(`${each.long} cannot be combined with ${option}, which starts no cluster`)
  }
}

export function brokerChoices(
  { env }: Io,
  flags: Flags,
): Pick<StartOptions, 'timing' | 'kafkaVersion'> {
  const timing = chosenTiming(
    [['--timing', flags['timing']], variableSource(env, 'ACTORLOG_TIMING')],
    usageError,
  )
  const kafkaVersion = chosenKafkaVersion(
    [['--kafka-version', flags['kafkaVersion']], variableSource(env, 'ACTORLOG_KAFKA_VERSION')],
    usageError,
  )
  return { ...(timing && { timing }), ...(kafkaVersion && { kafkaVersion }) }
}

/** Resolves to the command's exit code. Without `words`, it serves a fixture. */
export async function runOnEngine(
  io: Io,
  words: readonly string[],
  engine: RunningEngine,
  lines: RunnerLines | undefined,
): Promise<number | undefined> {
  if (words.length > 0) return await runCommand(io, words, { ...io.env, ...engine.env }, lines)
  const { url, token, close } = await serveFacts(engine.facts)
  io.stdout.write(jsonLine({ ...engine.env, ACTORLOG_URL: url, ACTORLOG_TOKEN: token }))
  await stdinClosed(io)
  await close()
  return undefined
}

export function listIn(flag: unknown): string[] {
  return Array.isArray(flag) ? flag : []
}
