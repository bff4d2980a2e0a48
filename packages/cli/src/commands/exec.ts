// `actorlog exec`: a cluster that lives exactly as long as one command, or as the test fixture that holds its stdin.

import type { Cluster } from '@actorlog/cluster-api'
import { runnerLinesOf } from '@actorlog/test-traces/spans'
import type { Warn } from '@actorlog/user-io'
import { jsonLine, plural, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { brokerLog } from '../exec/broker-log.ts'
import { clusterFlagWarnings } from '../exec/container-lines.ts'
import { execOutput } from '../exec/exec-output.ts'
import { withFailureFlags } from '../exec/failure-flags.ts'
import { withRelayedStderr } from '../exec/relay-stderr.ts'
import { runCommand, stdinClosed } from '../exec/run-command.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, repeated } from '../globals.ts'
import { type Io, stylesFor } from '../io.ts'
import { claimForExec } from '../life/exec-claim.ts'
import { warner, warnLoudly } from '../output/warning.ts'
import { projectFolder } from '../project/project-folder.ts'
import { variableNames, withEnvFlag } from '../start/address-variables.ts'
import { changedBrokersText, disabledFeaturesText, eventLine } from '../start/banner.ts'
import { type FlagDefaults, withClusterFlags } from '../start/cluster-flags.ts'
import { httpOptions } from '../start/console-flags.ts'
import type { StartOptions } from '../start/start-options.ts'
import { mistakeLines, variableFields, variableLines } from '../start/variable-report.ts'

const DEFAULTS: FlagDefaults = { port: 'auto', registryPort: 'auto, or 8081 with fixed ports' }

export function execCommand(ownIo: Io, exit: (code: number) => void): Command {
  const exec = command('exec', 'run a command with a cluster in memory, and pass on its exit code')
    .usage('[options] -- command...')
    .argument('[command...]', 'it gets KAFKA_BROKERS, and what TLS and SASL need, as variables')
    .passThroughOptions()
  withEnvFlag(exec)
    .option('--fixture', 'run no command: print the variables as JSON, and stop when stdin closes')
    .option('--relay-stderr', 'with --fixture: until stdin closes, wrap stderr in JSON on stdout')
  return withFailureFlags(withClusterFlags(exec, DEFAULTS))
    .option(
      '--testcontainers',
      'stand in for Docker: each Kafka container of Testcontainers becomes a cluster',
    )
    .option(
      '--testcontainers-image <own=known>',
      'treat an image of your own as a known one, such as acme/kafka=apache/kafka (repeatable)',
      repeated,
      [],
    )
    .option(
      '--no-cluster',
      'with --testcontainers: start no other cluster, and set no Kafka variable',
    )
    .option('--docker', "use your Docker engine, and give each Kafka container actorlog's image")
    .option(
      '--docker-keep <name>',
      'run this image, container or Compose service as it is (repeatable)',
      repeated,
      [],
    )
    .option('--name <name>', 'the name by which other terminals reach it; default: exec-PID')
    .option('--console-port <port>', 'serve the web console, on this port or auto')
    .option('--no-console', 'serve only the HTTP API on that port')
    .option('--all-facts', 'if the command fails, list all facts in the order of their times')
    .option('--history', 'print all that the brokers did for clients, also if the command passes')
    .option('--no-history', 'print no history if the command fails')
    .option(
      '--keep-on-failure',
      'if the command fails, keep the cluster and its console until you stop it',
    )
    .option('--broker-warnings', "print the brokers' warnings and errors even with -q")
    .option('-v, --verbose', "also print the brokers' other log lines, and the cluster's events")
    .option('--json', "print actorlog's own lines as JSON, on stderr")
    .option('--no-color', 'disable colors')
    .option('-q, --quiet', 'print nothing but the output of the command')
    .action(async (words: string[], flags: Record<string, unknown>) => {
      const isFixture = flags['fixture'] === true
      if (isFixture && words.length > 0)
        throw usageError('exec takes a command or --fixture, not both', 'actorlog exec --fixture')
      if (!isFixture && words.length === 0)
        throw usageError('exec needs a command', 'actorlog exec --brokers 3 -- npm test')
      if (isFixture && (flags['keepOnFailure'] ?? flags['allFacts']) !== undefined)
        throw usageError(
          '--keep-on-failure and --all-facts need a command',
          'actorlog exec --keep-on-failure -- npm test',
        )
      if (!isFixture && flags['relayStderr'] === true)
        throw usageError('--relay-stderr needs --fixture')
      const io = flags['relayStderr'] === true ? withRelayedStderr(ownIo) : ownIo
      if (flags['docker'] === true)
        return exit(await io.containerStandIn.executeWithDocker(io, words, flags))
      if (exec.getOptionValueSource('dockerKeep') === 'cli')
        throw usageError('--docker-keep needs --docker')
      if (flags['testcontainers'] !== true && imagesIn(flags).length > 0)
        throw usageError('--testcontainers-image needs --testcontainers or --docker')
      if (flags['cluster'] === false) {
        if (flags['testcontainers'] !== true)
          throw usageError('--no-cluster needs --testcontainers')
        return exit(await io.containerStandIn.executeWithEngine(io, words, flags))
      }
      exit(await execute(io, words, flags))
    })
}

async function execute(
  io: Io,
  words: readonly string[],
  flags: Readonly<Record<string, unknown>>,
): Promise<number> {
  const output = execOutput(io, flags)
  const { json, quiet, say, warn } = output
  const names = variableNames(flags['env'], 'exec', 'mvn test')
  const [{ startOptions }, { expectFreePorts }, { startInProcess }, { outcomeTeller }] =
    await Promise.all([
      import('../start/start-flags.ts'),
      import('../start/ports.ts'),
      import('../start/in-process.ts'),
      import('../exec/tell-outcome.ts'),
    ])
  // Only a flag keeps the data: the file's directory is that of the cluster which `start` runs.
  const isKept = flags['dir'] !== undefined || flags['useLogDirs'] === true
  const given = isKept ? flags : { ...flags, memory: true }
  const options = await startOptions(io, given, warn, { isExec: true })
  // A variable may be the reason why the cluster does not start.
  for (const line of variableLines(options)) say(printable(line))
  if (quiet || json)
    for (const line of mistakeLines(options)) warner(io, { json, quiet: false })(line)
  using claim = await claimForExec(io.env, flags['name'], options, warn)
  const keepsOnFailure = flags['keepOnFailure'] === true
  const asksForConsole =
    keepsOnFailure || (flags['consolePort'] ?? flags['consoleHost']) !== undefined
  const http = httpOptions({
    ...flags,
    port: 'auto',
    ...(asksForConsole ? {} : { console: false }),
  })
  await expectFreePorts({ ...options, http }, 'exec', io.env)
  warnLoudly(io, { json }, options.warnings)
  const { isVerbose, onLog, flush } = brokerLog(io, flags, output)
  await using cluster = await startInProcess({ ...options, http }, onLog, claim?.name)
  if (io.interrupted.aborted) return exitCodes.interrupted
  await using engine =
    flags['testcontainers'] === true
      ? await io.containerStandIn.startEngine({
          ...{ io, onLog, warn },
          ...(!isPrepared(options) && { cluster }),
          shared: options,
          keepsRecords: output.trace?.hasRecords === true,
          images: imagesIn(flags),
          name: flags['name'] === undefined ? undefined : claim?.name,
        })
      : undefined
  claim?.announce(cluster)
  if (isVerbose) void showEvents(io, cluster, json)
  if (options.folder !== undefined) await warnOfData(io, cluster, options, warn)
  const { bootstrapServers } = cluster
  const place = options.folder === undefined ? 'memory' : printable(options.folder)
  const variables = ['KAFKA_BROKERS', ...names].join('=')
  say(`${plural(options.brokers, 'broker')} in ${place}, ${variables}=${bootstrapServers}`)
  if (claim !== undefined) say(`other terminals reach it with --name ${claim.name}`)
  if (json && !quiet)
    io.stderr.write(
      jsonLine({
        event: 'ready',
        name: claim?.name ?? null,
        bootstrapServers,
        ...variableFields(options),
      }),
    )
  if (options.configFile !== undefined) say(`configured by ${printable(options.configFile)}`)
  if (options.timing !== undefined) say(`with the timing ${options.timing}`)
  if (options.kafkaVersion !== undefined) say(`with the requests of Kafka ${options.kafkaVersion}`)
  if (engine !== undefined) {
    say(printable(`Testcontainers finds actorlog at DOCKER_HOST=${engine.env['DOCKER_HOST']}`))
    for (const message of clusterFlagWarnings(flags)) warn(message)
  }
  if (http.hasConsole) say(`console at ${cluster.consoleUrl}`)
  const addresses = Object.fromEntries(names.map((name) => [name, bootstrapServers]))
  const kept = { name: claim?.name, consoleUrl: http.hasConsole ? cluster.consoleUrl : undefined }
  using lines = runnerLinesOf(words, output)
  const tellOutcome = outcomeTeller(io, cluster, {
    ...output,
    lines,
    hasTiming: options.timing !== undefined,
    ownClient: options.ownClient,
    keep: keepsOnFailure ? kept : undefined,
  })
  // Only the scripts read this variable. ACTORLOG_KAFKA_VERSION would also change the command's own clusters.
  const release = options.kafkaVersion && { ACTORLOG_REPLACED_RELEASE: options.kafkaVersion }
  const ofCluster = { ...release, ...cluster.env, ...engine?.env, ...addresses }
  if (flags['fixture'] === true) {
    io.stdout.write(jsonLine(ofCluster))
    await stdinClosed(io)
    flush()
    await tellOutcome(undefined, await engine?.finish())
    return exitCodes.done
  }
  // The name would win over the addresses, and send a `topic delete` of the command to another cluster.
  // An inherited release is that of an outer `exec`.
  const { ACTORLOG_NAME: _, ACTORLOG_REPLACED_RELEASE: __, ...inherited } = io.env
  using scripts = await io.containerStandIn.temporaryScripts(io.program, inherited, warn)
  const env = { ...inherited, ...scripts.env, ...ofCluster }
  const code = await runCommand(io, words, env, lines, (pid) => claim?.commandStarted(pid))
  flush()
  await tellOutcome(code, await engine?.finish())
  return code
}

/** Whoever gives the cluster of `exec` topics, settings or data means that cluster, and not a container. */
function isPrepared({ topics, provision, origins, folder }: StartOptions): boolean {
  const lists = [topics, provision?.topics, provision?.users, provision?.acls]
  return (origins ?? folder) !== undefined || lists.some((it) => it?.[0] !== undefined)
}

function imagesIn({ testcontainersImage: words }: Readonly<Record<string, unknown>>): string[] {
  return Array.isArray(words) ? words : []
}

/** Ends with the cluster. */
async function showEvents(io: Io, cluster: Cluster, json: boolean): Promise<void> {
  const styles = stylesFor(io.stderr, io.env)
  for await (const event of cluster.events()) {
    const told = { ...event, timestamp: event.timestamp.getTime() }
    io.stderr.write(json ? jsonLine(told) : eventLine(told, styles))
  }
}

/** What `start` says of a data directory from an earlier run. */
async function warnOfData(
  io: Io,
  cluster: Cluster,
  options: StartOptions,
  warn: Warn,
): Promise<void> {
  const { foreignDataWarning, rememberProject } = await import('../project/data-owner.ts')
  const project = projectFolder(options.configFile)
  // No name has chosen the directory, so another name is no remedy.
  const foreign = foreignDataWarning(io.env, { ...options, name: undefined }, project)
  if (foreign !== undefined) warn(foreign)
  try {
    if (options.folder !== undefined) rememberProject(io.env, options.folder, project)
  } catch (error) {
    warn(`the project of the data directory was not recorded: ${error}`)
  }
  for (const note of cluster.dataNotes) warn(note)
  const { topicDifferences } = await import('../start/topic-differences.ts')
  for (const message of await topicDifferences(cluster.admin, options.askedTopics)) warn(message)
  const { brokers, disabledFeatures } = await cluster.summary()
  if (brokers.length !== options.brokers) warn(changedBrokersText(options.brokers, brokers))
  if (disabledFeatures.length > 0)
    warn(disabledFeaturesText(disabledFeatures, 'actorlog feature upgrade'))
}
