// `actorlog exec`: a cluster that lives exactly as long as one command, or as the test fixture that holds its stdin.

import { finished } from 'node:stream/promises'
import { ProcessGroup } from '@actorlog/live-chaos/chaos-run/process-group'
import { isEnabled, type LogLine } from '@actorlog/telemetry'
import type { Command } from 'commander'
import type { Cluster } from '../../library/cluster/cluster.ts'
import { jsonLine } from '../../library/text/json.ts'
import { plural } from '../../library/text/plural.ts'
import { printable } from '../../library/text/printable.ts'
import type { Warn } from '../../library/warn.ts'
import { usageError } from '../command-error.ts'
import { clusterFlagWarnings } from '../exec/container-lines.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, repeated } from '../globals.ts'
import { type Io, stylesFor } from '../io.ts'
import { temporaryScripts } from '../kafka-scripts/script-files.ts'
import { claimForExec } from '../life/exec-claim.ts'
import { jsonLogText, plainLogText } from '../output/log-text.ts'
import { warner, warnLoudly } from '../output/warning.ts'
import { WarningFilter } from '../output/warning-filter.ts'
import { projectFolder } from '../project/project-folder.ts'
import { variableNames, withEnvFlag } from '../start/address-variables.ts'
import { changedBrokersText, disabledFeaturesText, eventLine } from '../start/banner.ts'
import { type FlagDefaults, withClusterFlags } from '../start/cluster-flags.ts'
import { httpOptions } from '../start/console-flags.ts'
import type { StartOptions } from '../start/start-options.ts'
import { mistakeLines, variableFields, variableLines } from '../start/variable-report.ts'

/** For a command that was asked to stop. */
const STOP_GRACE_MS = 10_000
/** Clients that a sound test leaves open keep asking for its deleted topics. A topic that never existed is a fact. */
const MISSING_TOPIC = 'unknown_topic_or_partition'
const DEFAULTS: FlagDefaults = { port: 'auto', registryPort: 'auto, or 8081 with fixed ports' }

export function execCommand(io: Io, exit: (code: number) => void): Command {
  const exec = command('exec', 'run a command with a cluster in memory, and pass on its exit code')
    .usage('[options] -- command...')
    .argument('[command...]', 'it gets KAFKA_BROKERS, and what TLS and SASL need, as variables')
    .passThroughOptions()
  withEnvFlag(exec).option(
    '--fixture',
    'run no command: print the variables as JSON, and stop when stdin closes',
  )
  return withClusterFlags(exec, DEFAULTS)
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
      if (flags['testcontainers'] !== true && imagesIn(flags).length > 0)
        throw usageError('--testcontainers-image needs --testcontainers')
      exit(await execute(io, words, flags))
    })
}

async function execute(
  io: Io,
  words: readonly string[],
  flags: Readonly<Record<string, unknown>>,
): Promise<number> {
  const quiet = flags['quiet'] === true
  const json = flags['json'] === true
  const { dim } = stylesFor(io.stderr, io.env)
  const print = (text: string): void => void io.stderr.write(`${dim('actorlog')}  ${text}\n`)
  const say = (text: string): void => void (quiet || json || print(text))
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
  const warn = warner(io, { json, quiet })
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
  const isVerbose = flags['verbose'] === true && !quiet
  const showsLog = !quiet || flags['brokerWarnings'] === true
  const write = (line: LogLine): void =>
    void io.stderr.write(json ? jsonLogText(line) : plainLogText(line))
  // Such a fixture divides the warnings among its tests, and each test needs its own.
  const isLogDivided = flags['fixture'] === true && flags['brokerWarnings'] === true
  const warnings = new WarningFilter(write, { counts: !isLogDivided })
  const showsFacts = !quiet || json
  const isLeftToFacts = (line: LogLine): boolean => showsFacts && line.event === MISSING_TOPIC
  const onLog = (line: LogLine): void => {
    if (isVerbose) {
      if (isEnabled(line.level, 'info')) write(line)
    } else if (showsLog && isEnabled(line.level, 'warn') && !isLeftToFacts(line))
      warnings.pass(line)
  }
  await using cluster = await startInProcess({ ...options, http }, onLog, claim?.name)
  if (io.interrupted.aborted) return exitCodes.interrupted
  await using engine =
    flags['testcontainers'] === true
      ? await (await import('../testcontainers/start-engine.ts')).startEngine({
          ...{ io, onLog, warn },
          shared: options,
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
  const tellOutcome = outcomeTeller(io, cluster, {
    ...{ json, quiet, print, warn },
    hasTiming: options.timing !== undefined,
    showsAllFacts: flags['allFacts'] === true,
    showsHistory: typeof flags['history'] === 'boolean' ? flags['history'] : undefined,
    keep: keepsOnFailure ? kept : undefined,
  })
  if (flags['fixture'] === true) {
    io.stdout.write(jsonLine({ ...cluster.env, ...addresses, ...engine?.env }))
    await stdinClosed(io)
    warnings.flush()
    await tellOutcome(undefined, await engine?.finish())
    return exitCodes.done
  }
  const isForeground = io.stdin.isTTY === true
  // The name would win over the addresses, and send a `topic delete` of the command to another cluster.
  const { ACTORLOG_NAME: _, ...inherited } = io.env
  using scripts = temporaryScripts(inherited, warn)
  const env = { ...inherited, ...scripts.env, ...cluster.env, ...addresses, ...engine?.env }
  const running = await ProcessGroup.start(words, { env, stdio: 'inherit', isForeground })
  if (running.child.pid !== undefined) claim?.commandStarted(running.child.pid)
  // A terminal sends Ctrl-C to the command too, which may use it for something else than ending.
  const stop = (): void => void running.stop(STOP_GRACE_MS)
  if (isForeground) process.once('SIGTERM', stop)
  else if (io.interrupted.aborted) stop()
  else io.interrupted.addEventListener('abort', stop)
  const { code } = await running.exited
  process.off('SIGTERM', stop)
  warnings.flush()
  await tellOutcome(code, await engine?.finish())
  return code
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
  const { topicDifferences } = await import('../start/topic-differences.ts')
  for (const message of await topicDifferences(cluster.admin, options.askedTopics)) warn(message)
  const { brokers, disabledFeatures } = await cluster.summary()
  if (brokers.length !== options.brokers) warn(changedBrokersText(options.brokers, brokers))
  if (disabledFeatures.length > 0)
    warn(disabledFeaturesText(disabledFeatures, 'actorlog feature upgrade'))
}

/** The pipe also closes when its owner is killed, and through Windows' `actorlog.cmd`, which passes on no signal. */
async function stdinClosed({ stdin, interrupted }: Io): Promise<void> {
  // A broken pipe or a signal ends the cluster as the end of the input does.
  await finished(stdin.resume(), { writable: false, signal: interrupted }).catch(() => {})
  stdin.destroy()
}
