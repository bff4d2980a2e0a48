// `actorlog chaos run`: runs the user's application against a cluster with faults, and judges what it did.

import { existsSync, writeFileSync } from 'node:fs'
import type { Scenario } from '@actorlog/chaos/scenario'
import type { ApplicationReport, RunStep } from '@actorlog/chaos-run'
import type { RunCluster, RunClusterOptions } from '@actorlog/chaos-run-live/cluster'
import type { ProvidedSchema } from '@actorlog/cluster-api/schemas'
import { chosenKafkaVersion } from '@actorlog/cluster-api/start'
import { DEFAULT_KAFKA_VERSION } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import { jsonLine, printable, shellWord } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, milliseconds, repeated } from '../globals.ts'
import { type Io, stylesFor } from '../io.ts'
import { expectWritable } from '../output/report-file.ts'
import { warner } from '../output/warning.ts'
import type { ServiceFlags } from '../sim/service-options.ts'
import { variableNames, withEnvFlag } from '../start/address-variables.ts'
import { portOption, withSecurityFlags } from '../start/cluster-flags.ts'
import { configFilePath } from '../start/config-file-path.ts'
import type { PartFlags } from './chaos-part.ts'

const START_TIMEOUT_MS = 60_000
const DATA_FILE = /\.(ya?ml|jsonc?)$/i
const EXIT_CODES: Readonly<Record<ApplicationReport['verdict'], number>> = {
  passed: exitCodes.done,
  violated: exitCodes.foundWanting,
  inconclusive: exitCodes.partly,
  planned: exitCodes.done,
}
/** The options that a report may advise. */
const GIVEN = [
  ['feed', '--feed'],
  ['topic', '--topic'],
  ['body', '--body'],
  ['time', '--time'],
  ['restart', '--restart'],
  ['oneAddress', '--one-address'],
  ['startTimeout', '--start-timeout'],
  ['verbose', '-v'],
] as const

interface Flags extends ServiceFlags, PartFlags {
  readonly oneAddress?: boolean
  readonly container?: string
  readonly seed?: string
  readonly time?: string
  readonly feed: readonly string[]
  readonly key?: string
  readonly topic: readonly string[]
  readonly restart?: boolean
  readonly plan?: boolean
  readonly port?: string
  readonly kafkaVersion?: string
  readonly tls?: boolean
  readonly sasl?: string
  readonly saslPasswordFile?: string
  readonly env: readonly string[]
  readonly schemaRegistry?: boolean
  readonly config?: string
  readonly startTimeout?: string
  readonly timeout?: string
  readonly save?: string
  readonly junit?: string
  readonly html?: string
  readonly json?: boolean
  readonly quiet?: boolean
  readonly verbose?: boolean
}

/** `call` is the command line that has named a saved file, whose words this command then gets. */
export function chaosRunCommand(
  io: Io,
  exit: (code: number) => void,
  call?: readonly string[],
): Command {
  const chaosRun = command(
    'run',
    'check an application under faults; exit 0 passed, 4 violated, 6 inconclusive',
  )
    .usage('[options] [file] [-- command...]')
    .argument(
      '[words...]',
      'a scenario file, if any; then -- and the command, unless the file lists applications',
    )
    .option('--seed <seed>', 'for what the scenario leaves to chance')
    .option('--time <duration>', "how long faults begin, instead of the scenario's time")
    .option(
      '--feed <topic=file>',
      'feed a topic with the values in a file, one on each line (repeatable)',
      repeated,
      [],
    )
    .option(
      '--key <template>',
      'the key of those records, such as {{uuid}}; the values may have it as {{key}}',
    )
    .option(
      '--database <variable>',
      'find and check the tables in the PostgreSQL, MySQL, MongoDB or SQLite of this variable, URL or file (repeatable)',
      repeated,
      [],
    )
    .option(
      '--ignore-table <name>',
      'do not check this table of the database, or with TABLE.COLUMN this column; separate several with commas',
      repeated,
      [],
    )
    .option(
      '--role <name=role>',
      'declare a topic or table as result, retry, dead-letters or notice (repeatable)',
      repeated,
      [],
    )
    .option(
      '--job-interval <duration>',
      'wait for a job that writes to the database only this often; default: 10s',
    )
    .option(
      '--within <duration>',
      "how long the application may take to recover, and a missing output to come; default: the scenario's heal.within, or 60s",
    )
    .option(
      '--stored <command>',
      'a command that prints the ids in a database, one on each line, or an SQL query (repeatable)',
      repeated,
      [],
    )
    .option(
      '--total <command>',
      'a command that prints a number to which each input adds, such as a balance, or an SQL query (repeatable)',
      repeated,
      [],
    )
    .option(
      '--service <variable>',
      'also disturb the calls to the address in this variable; for a fixed address, PORT=ADDRESS (repeatable)',
      repeated,
      [],
    )
    .option(
      '--receiver <variable>',
      'put the URL of an HTTP server that records the calls into this variable (repeatable)',
      repeated,
      [],
    )
    .option('--http <url>', 'send the application POST requests, instead of feeding its topics')
    .option('--body <template>', 'the body of those requests, with {{id}} in it')
    .option(
      '-H, --header <name:value>',
      "a header of those requests, such as 'Idempotency-Key: {{id}}'; without --http, of the fed records (repeatable)",
      repeated,
      [],
    )
    .option(
      '--step <name>',
      'run only this step of the standard battery',
      (name: string, names: readonly string[] = []) => [...names, name],
    )
    .option(
      '--battery <steps>',
      'quick runs only the steps that find most bugs of applications; default: whole',
    )
    .option(
      '--shard <n/count>',
      'run one share of the steps, such as 2/4, for CI jobs side by side',
    )
    .option(
      '--accept <name>',
      'list this finding, and go on without failing (repeatable)',
      repeated,
      [],
    )
    .option(
      '--container <name>',
      'the command starts this container; send it the signals through docker, and stop it at the end',
    )
    .option('--one-address', 'give the application the address of one broker instead of a list')
    .option('--topic <name>', 'create a topic that no request names (repeatable)', repeated, [])
    .option(
      '--quick',
      'inject no faults, and report only the unsafe settings that the requests show',
    )
    .option('--plan', 'stop after the plan, before any fault; exit 0 if a pass is possible')
    .option('--restart', 'start the application again when it exits, as a supervisor would')
    .option(
      '--start-timeout <duration>',
      'how long the application may take to connect; default: 60s',
    )
    .option('--timeout <duration>', 'give up after this time, and print what was seen')
    .addOption(portOption('auto'))
  return withEnvFlag(withSecurityFlags(chaosRun))
    .option('--kafka-version <version>', "3.9, 4.3 or 4.4; default: the scenario's, or 4.3")
    .option('--schema-registry', 'serve a schema registry, at SCHEMA_REGISTRY_URL')
    .option(
      '--config <file>',
      'register the schemas of this configuration file; with --schema-registry, default: actorlog.config.yaml',
    )
    .option('--save <file>', 'save the command line and the roles as a scenario file in YAML')
    .option('--junit <file>', 'also write the report as JUnit XML')
    .option('--html <file>', 'also write the report as a page')
    .option('--json', 'print the report as JSON')
    .option('--no-color', 'disable colors')
    .option('-q, --quiet', 'print only the report')
    .option(
      '-v, --verbose',
      "show every fault and error, the application's output, and the whole report",
    )
    .action(async (words: string[], flags: Flags, self: Command) => {
      const count = wordsAfterDashes(self)
      const [file, ...more] = words.slice(0, words.length - (count ?? 0))
      // A command whose `--` was forgotten must not be loaded as a scenario.
      const lacksDashes = count === undefined && !DATA_FILE.test(file ?? '')
      if (more.length > 0 || words.length === 0 || lacksDashes) throw commandMissing()
      const raw = rawWords(self)
      const given = call ? raw : raw.slice(raw.indexOf('run') + 1)
      const { isSavedFile, joinedWords, savedWords, saveRun } = await import('./chaos-saved.ts')
      const saved = file !== undefined && DATA_FILE.test(file) && !call && savedWords(file, io.env)
      if (saved) {
        const at = given.findIndex((word, n) => word === file && given[n - 1] !== '--save')
        const all = joinedWords(saved, given.toSpliced(at, 1))
        return void (await chaosRunCommand(io, exit, raw).parseAsync(all, { from: 'user' }))
      }
      const { save } = flags
      if (save !== undefined) expectSavable(save, isSavedFile)
      const shown = { hasPlan: false }
      const show = (report: ApplicationReport): Promise<void> =>
        print(io, report, flags, call ?? raw, shown.hasPlan)
      const own = words.slice(file === undefined ? 0 : 1)
      const report = await run(io, file, own, flags, show, () => {
        shown.hasPlan = true
      })
      await show(report)
      if (save !== undefined) {
        const { declaredRoles } = await import('../sim/service-options.ts')
        const { verdict, roles } = report
        const run = {
          words: given,
          options: self.options,
          declared: declaredRoles(flags),
          roles,
          verdict,
        }
        saveRun(save, run, io.env, warner(io, { json: flags.json === true, quiet: false }))
      }
      exit(EXIT_CODES[report.verdict])
    })
}

function expectSavable(path: string, isSavedFile: (path: string) => boolean): void {
  if (!/\.ya?ml$/i.test(path))
    throw usageError(
      '--save takes a file that ends in .yaml or .yml',
      'actorlog chaos run --save chaos.yaml -- node app.js',
    )
  expectWritable(path)
  if (existsSync(path) && !isSavedFile(path))
    throw usageError(`${path} exists, and --save replaces only a file that it has written`)
}

function commandMissing(): Error {
  return usageError(
    'chaos run takes at most one file, then -- and the command of the application',
    'actorlog chaos run -- node app.js',
    'actorlog chaos run billing.yaml -- node app.js',
  )
}

/** The commands come either from the file or from the command line. */
function expectCommands(
  file: string | undefined,
  { applications }: Scenario,
  words: readonly string[],
  flags: Flags,
): void {
  if (applications === undefined) {
    if (words.length === 0) throw commandMissing()
    return
  }
  const alone = `actorlog chaos run ${shellWord(file ?? '')}${DATA_FILE.test(file ?? '') ? '' : ' --'}`
  if (words.length > 0)
    throw usageError(`${file} lists its applications, so no command may follow --`, alone)
  if (
    flags.port !== undefined &&
    flags.port !== 'auto' &&
    Array.isArray(applications) &&
    applications.length > 1
  )
    throw usageError(
      '--port is for one application: several are told apart by their ports, which each finds in KAFKA_BROKERS',
      alone,
    )
}

/** Commander drops `--` from the arguments; only the raw ones of the top command still show it. */
function rawWords(self: Command): readonly string[] {
  const raw: unknown = Reflect.get(self.parent ?? self, 'rawArgs')
  return Array.isArray(raw) ? raw.map(String) : []
}

function wordsAfterDashes(self: Command): number | undefined {
  const raw = rawWords(self)
  return raw.includes('--') ? raw.length - raw.indexOf('--') - 1 : undefined
}

async function expectStep(
  scenario: Scenario,
  { step: names = [], quick }: Flags,
): Promise<RunStep | undefined> {
  const step = names.at(-1)
  if (new Set(names).size > 1) throw usageError('a run takes one --step: start one run for each')
  if (step === undefined) return undefined
  const { BATTERY_STEPS, FILE_STEP, hasBattery } = await import('@actorlog/chaos-run')
  const steps: RunStep[] = [
    ...BATTERY_STEPS,
    ...(scenario.faults?.[0] ? ([FILE_STEP] as const) : []),
  ]
  const found = steps.find((each) => each === step)
  if (found === undefined)
    throw usageError(`there is no step '${step}'; the steps are ${steps.join(', ')}`)
  if (quick || !hasBattery(scenario))
    throw usageError(
      `--step is for the standard battery, which ${quick ? '--quick' : "the file's faults field"} turns off`,
    )
  return found
}

async function run(
  io: Io,
  file: string | undefined,
  words: readonly string[],
  flags: Flags,
  showInterrupted: (report: ApplicationReport) => Promise<void>,
  planStays: () => void,
): Promise<ApplicationReport> {
  const isSilent = flags.quiet === true || flags.json === true
  if (flags.plan && flags.quick) throw usageError('--quick injects no faults, so it has no --plan')
  const { RunDisplay } = await import('./chaos-progress.ts')
  const display = isSilent ? undefined : new RunDisplay(io, flags.verbose === true)
  const warning = warner(io, { json: flags.json === true, quiet: flags.quiet === true })
  const warn: Warn = (...words) => {
    display?.clear()
    warning(...words)
  }
  const timeMs = milliseconds(flags.time, '--time')
  const limitMs = milliseconds(flags.timeout, '--timeout')
  const version = chosenKafkaVersion([['--kafka-version', flags.kafkaVersion]], usageError)
  const startTimeoutMs = milliseconds(flags.startTimeout, '--start-timeout') ?? START_TIMEOUT_MS
  const addressVariables = variableNames(flags.env, 'chaos run', 'java -jar app.jar')
  for (const path of [flags.junit, flags.html]) if (path !== undefined) expectWritable(path)
  const [{ runApplication }, { ScenarioError }, { wholeCatalogue }] = await Promise.all([
    import('@actorlog/chaos-run-live'),
    import('@actorlog/chaos/scenario'),
    import('@actorlog/simulator/swarm'),
  ])
  const limit = new AbortController()
  const timer = limitMs === undefined ? undefined : setTimeout(() => limit.abort(), limitMs)
  const signal = AbortSignal.any([io.interrupted, limit.signal])
  let seen: ApplicationReport | undefined
  try {
    const { feedsOfOption, withFeeds } = await import('../sim/feed-option.ts')
    const feeds = feedsOfOption(flags.feed, warn, flags.key)
    const { withServiceFlags } = await import('../sim/service-options.ts')
    const written = file === undefined ? {} : await scenarioOf(file, warn)
    // The version decides which settings the scenario may have.
    const cluster = version === '4.4' && { cluster: { ...written.cluster, kafkaVersion: version } }
    const scenario = withServiceFlags(withFeeds({ ...written, ...cluster }, feeds), flags)
    expectCommands(file, scenario, words, flags)
    const step = await expectStep(scenario, flags)
    const part = (await import('./chaos-part.ts')).partOf(scenario, flags)
    const schemas = await schemasOf(io, flags, warn)
    return await runApplication({
      scenario,
      hasFile: file !== undefined,
      step,
      ...part,
      oneAddress: flags.oneAddress === true,
      verbose: flags.verbose === true,
      givenOptions: GIVEN.flatMap(([name, option]) =>
        [flags[name] ?? []].flat().length > 0 ? option : [],
      ),
      topics: flags.topic,
      compile: {
        // So that the simulator's workloads are refused as such, not as unknown.
        catalogue: wholeCatalogue,
        ...(flags.seed === undefined ? {} : { seed: flags.seed }),
        ...(timeMs === undefined ? {} : { timeMs }),
      },
      command: words,
      container: flags.container,
      hasFixedPort: (flags.port ?? 'auto') !== 'auto',
      env: io.env,
      addressVariables,
      restart: flags.restart === true,
      quick: flags.quick === true,
      planOnly: flags.plan === true,
      kafkaVersion: version,
      startCluster: (options) => startCluster(io, flags, { ...options, schemas }, warn),
      startTimeoutMs,
      signal,
      warn,
      progress: (atMs, text, isNotice) => display?.event(atMs, text, isNotice),
      // Where no fault follows, the report has the plan a moment later.
      planned: (plan) => {
        if (plan.trials > 0 && !flags.plan && display?.plan(plan)) planStays()
      },
      interrupted: (report) => {
        seen = report
      },
      progressed: (progress) => display?.progress(progress),
      copyOutput: flags.verbose === true ? (text) => void io.stderr.write(text) : undefined,
    })
  } catch (cause) {
    if (cause instanceof ScenarioError) {
      const detail = { code: 'INVALID_SCENARIO', exitCode: exitCodes.usage, cause }
      throw new CommandError(`${file ?? 'the standard battery'}: ${cause.message}`, detail)
    }
    if (!signal.aborted) throw cause
    display?.clear()
    if (seen !== undefined) await showInterrupted(seen)
    const isLate = limit.signal.aborted
    throw new CommandError(
      `${isLate ? 'timed out' : 'interrupted'} before ${seen?.verdict === 'violated' ? 'its last fault' : 'a verdict'}; the application was stopped`,
      {
        code: isLate ? 'TIMEOUT' : 'INTERRUPTED',
        exitCode: isLate ? exitCodes.unreachable : exitCodes.interrupted,
        cause,
      },
    )
  } finally {
    clearTimeout(timer)
    display?.clear()
  }
}

async function startCluster(
  io: Io,
  flags: Flags,
  options: RunClusterOptions & { readonly schemas: readonly ProvidedSchema[] | undefined },
  warn: Warn,
): Promise<RunCluster> {
  const {
    brokers,
    config,
    needsRegistry,
    kafkaVersion = DEFAULT_KAFKA_VERSION,
    ...command
  } = options
  const { port, tls, sasl, saslPasswordFile } = flags
  const { Cluster } = await import('@actorlog/cluster-api')
  const schemaRegistry =
    flags.schemaRegistry === true || options.schemas !== undefined || needsRegistry
  // The steps are timed for the default, and a printed command must find the same fault in any environment.
  const plain = {
    brokers,
    config,
    port: 'auto',
    schemaRegistry,
    kafkaVersion,
    timing: 'default',
  } as const
  if ((port ?? tls ?? sasl ?? saslPasswordFile) === undefined)
    return await Cluster.start(plain, command)
  const [{ scenarioStartOptions }, { expectFreePorts }, { asForStart }] = await Promise.all([
    import('../start/start-flags.ts'),
    import('../start/ports.ts'),
    import('../start/in-process.ts'),
  ])
  const given = { port, tls, sasl, saslPasswordFile }
  const start = await scenarioStartOptions(io, given, { brokers, properties: config }, warn)
  await expectFreePorts(start, 'chaos run')
  for (const warning of start.warnings ?? []) warn(warning)
  return await Cluster.start(
    { ...plain, config: start.properties },
    { ...command, secure: (each) => asForStart(each, start) },
  )
}

async function schemasOf(
  io: Io,
  flags: Flags,
  warn: Warn,
): Promise<readonly ProvidedSchema[] | undefined> {
  const path = configFilePath(flags.config ?? flags.schemaRegistry ?? false, warn)
  if (path === undefined) return undefined
  const { readConfigFile } = await import('../start/config-file.ts')
  const { schemas } = (await readConfigFile(path, io.env, warn)).provision
  if (schemas === undefined && flags.config !== undefined)
    warn(`${flags.config} has no schemas, and chaos run uses nothing else of it`)
  return schemas
}

async function scenarioOf(file: string, warn: Warn): Promise<Scenario> {
  const { readSubject } = await import('../sim/scenario-file.ts')
  const { simCatalogue } = await import('@actorlog/simulator/library')
  const subject = await readSubject(file, warn)
  if ('swarm' in subject) throw usageError(`${file} is a swarm`, `actorlog sim ${shellWord(file)}`)
  const { brokers: _, properties: __, ...simulated } = subject.cluster ?? {}
  // A file for both commands has feeds for this one, and built-in workloads for sim.
  const workloads = Array.isArray(subject.workloads) ? subject.workloads : []
  const builtIn = workloads.some((each) => each?.kind === 'feed' || each?.kind === 'http')
    ? workloads.filter((each) => simCatalogue.workloads.some(({ name }) => name === each?.kind))
    : []
  const ignored = [
    ...builtIn.map(({ kind }) => `the workload ${kind}`),
    ...Object.keys(simulated).map((name) => `cluster.${name}`),
    ...(subject.checks === undefined ? [] : ['checks']),
    ...(subject.heal?.mode === 'core' ? ['heal.mode'] : []),
  ]
  if (ignored.length > 0) warn(`${file}: only sim uses ${ignored.join(', ')}`)
  // The command takes the place of the module that sim runs.
  if (!Array.isArray(subject.workloads)) return subject
  return {
    ...subject,
    workloads: subject.workloads.filter(
      (each) => each?.kind !== 'program' && !builtIn.includes(each),
    ),
  }
}

async function print(
  io: Io,
  report: ApplicationReport,
  flags: Flags,
  raw: readonly string[],
  isPlanShown: boolean,
): Promise<void> {
  const { reportHtml, reportJunit, reportLines, shortReportLines } = await import(
    '@actorlog/chaos-run'
  )
  const { repeatCommand } = await import('./chaos-repeat.ts')
  if (flags.json === true) io.stdout.write(jsonLine(report))
  else {
    const { green, red, yellow, bold } = stylesFor(io.stdout, io.env)
    const color = { passed: green, violated: red, inconclusive: yellow, planned: bold }[
      report.verdict
    ]
    const { summaryLines } = await import('./chaos-summary.ts')
    const isFitted = report.verdict === 'passed' && io.stdout.isTTY === true && !flags.verbose
    const lines = isFitted
      ? summaryLines(report, io.stdout.columns || 80)
      : (flags.verbose ? reportLines : shortReportLines)(report, {
          isPlanShown,
          commandWith: (options) => repeatCommand(raw, options, io.env),
        }).map(printable)
    const verdict = bold(color(lines.at(-1) ?? ''))
    io.stdout.write(`${isFitted ? '' : '\n'}${lines.slice(0, -1).join('\n')}\n${verdict}\n`)
  }
  if (flags.junit !== undefined) writeFileSync(flags.junit, reportJunit(report))
  if (flags.html !== undefined) writeFileSync(flags.html, reportHtml(report))
}
