// `actorlog kafka-topics …` and the like: runs one of Kafka's scripts, and ends with the exit code that it would have.

import { errorText, usageError, warner } from '@actorlog/cli/command-parts'
import { ClosedOutputError, type Io, stylesFor } from '@actorlog/cli/io'
import { version } from '@actorlog/user-io/version'
import { type FlagNames, Flags } from './flags.ts'
import { type Call, isBeforeRelease, messageOf, print } from './script.ts'
import { scriptTable } from './script-table.ts'

/** The release whose tools these scripts are compared with. */
const KAFKA_VERSION = '4.3.1'
/** The same, for Kafka 4.4. */
const KAFKA_4_4_VERSION = '4.4.0'
/** The release that stands in for the containers of all earlier releases. */
const KAFKA_3_VERSION = '3.9.1'

/** Every failure has the exit code 1, and a signal that of a JVM which it has ended. */
export async function runScript(
  file: string,
  words: readonly string[],
  io: Io,
  container?: Call['container'],
): Promise<number> {
  const name = file.replace(/\.sh$/, '')
  const script = await scriptTable.get(name)?.()
  if (script === undefined) {
    const known = [...scriptTable.keys()].join(', ')
    throw usageError(`unknown command '${file}': of Kafka's scripts, actorlog has ${known}`)
  }
  const names = {
    ...script.flags,
    switches: [...script.flags.switches, 'help', 'version'],
    valued: ['bootstrap-server', 'command-config', ...script.flags.valued],
  }
  let signalCode = 130
  const terminated = (): void => {
    signalCode = 143
  }
  if (container === undefined) process.once('SIGTERM', terminated)
  const warn = warner(io, { json: false, quiet: false })
  const report =
    io.env['ACTORLOG_IMAGE'] === '1' ? await import('../image-programs/report-files.ts') : undefined
  const unsupported =
    container?.unsupported ?? ((word: string) => report?.reportUnsupported(io, name, word))
  let call: Call | undefined
  try {
    call = {
      io,
      warn,
      container,
      unsupported,
      flags: new Flags(name, names, words, warn, unsupported),
    }
    // Kafka's tools fail after printing their help.
    if (words.length === 0 || call.flags.has('help')) {
      io.stderr.write(helpOf(name, names))
      return 1
    }
    const code = call.flags.has('version')
      ? print(call, `${releaseOf(call)} (actorlog ${version})`)
      : await script.run(call)
    if (io.interrupted.aborted) return signalCode
    return typeof code === 'number' ? code : 0
  } catch (error) {
    if (error instanceof ClosedOutputError) return 0
    const isUsage = error instanceof Error && 'code' in error && error.code === 'USAGE'
    if (call && script.failureText && !isUsage) print(call, script.failureText(messageOf(error)))
    io.stderr.write(errorText(error, stylesFor(io.stderr, io.env), false))
    return io.interrupted.aborted ? signalCode : 1
  } finally {
    process.off('SIGTERM', terminated)
  }
}

function helpOf(
  name: string,
  { switches, valued, optional = [], subcommands = {} }: FlagNames,
): string {
  const flags = [
    ...switches,
    ...valued.map((flag) => `${flag} VALUE`),
    ...optional.map((flag) => `${flag} [VALUE]`),
  ]
  const lines = flags.sort().map((flag) => `  --${flag}\n`)
  for (const subcommand of Object.keys(subcommands)) lines.push(`Subcommand: ${subcommand}\n`)
  return `actorlog's ${name} takes these flags of Apache Kafka's tool:\n${lines.join('')}`
}

function releaseOf(call: Call): string {
  if (call.container?.isBeforeKafka4 ?? isBeforeRelease(call, 4, 0)) return KAFKA_3_VERSION
  return isBeforeRelease(call, 4, 4) ? KAFKA_VERSION : KAFKA_4_4_VERSION
}
