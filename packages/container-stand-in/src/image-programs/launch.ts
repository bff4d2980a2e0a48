// The start scripts of Kafka's images, in actorlog's image. As there, each starts a single broker.

import { existsSync } from 'node:fs'
import { delimiter } from 'node:path'
import { usageError } from '@actorlog/cli/command-parts'
import type { RunCommand } from '@actorlog/cli/container-stand-in'
import type { Io } from '@actorlog/cli/io'
import {
  brokerObstacle,
  LAUNCH_LINE,
  REPLACED_VARIABLE,
  variableOfSetting,
} from '../image/index.ts'
import { definedVariables } from './image-start.ts'
import { kafkaVolumes, settingsIn } from './kafka-volumes.ts'
import { warnInImage } from './report-files.ts'

/** The first word lists the files in which the image looks for settings. */
export function launchImage(
  [files = '', ...args]: readonly string[],
  io: Io,
  run: RunCommand,
): Promise<number> {
  return launch(files.split(delimiter).find(existsSync), args, io, run)
}

export function startServer(
  [file, ...args]: readonly string[],
  io: Io,
  run: RunCommand,
): Promise<number> {
  if (file === undefined) throw usageError('kafka-server-start needs a properties file')
  if (existsSync(file)) return launch(file, args, io, run)
  warnInImage(io, `${file} is not in the container, so the broker takes no settings from it`)
  return launch(undefined, args, io, run)
}

async function launch(
  file: string | undefined,
  args: readonly string[],
  io: Io,
  run: RunCommand,
): Promise<number> {
  const overrides = overridesIn(args)
  const env = { ...definedVariables(io), ...overrides }
  const isReplaced = REPLACED_VARIABLE in env
  if (isReplaced) {
    const inFile = settingsIn(file)
    const written = kafkaVolumes(env, inFile).find(({ hasData }) => hasData)
    const why =
      brokerObstacle(env, inFile) ?? (written && `${written.folder} has data of Apache Kafka`)
    if (why) throw usageError(`actorlog cannot stand in for this broker, because ${why}`)
    io.stderr.write(`${LAUNCH_LINE}\n`)
  }
  const words = [
    ...['start', '--brokers', '1', '--host', '0.0.0.0'],
    ...(isReplaced
      ? ['--no-config', '--no-console', '--console-port', 'auto']
      : ['--console-host', '0.0.0.0']),
    ...(file === undefined ? [] : ['--properties', file]),
  ]
  return await run(words, { ...io, env, words })
}

/** As variables, since `--set` would refuse the settings that only Apache Kafka has. */
function overridesIn(args: readonly string[]): Record<string, string> {
  const words = args.flatMap((word) => word.split(/(?<=^--override)=/))
  const variables: Record<string, string> = {}
  for (let at = 0; at < words.length; at += 2) {
    const [name = '', value] = words[at + 1]?.split(/=(.*)/s) ?? []
    if (words[at] !== '--override' || value === undefined)
      throw usageError('after its file, kafka-server-start takes only --override NAME=VALUE')
    variables[variableOfSetting(name)] = value
  }
  return variables
}
