// The world of a live run, for `conduct`: a cluster in this process, and the user's commands.

import { setMaxListeners } from 'node:events'
import { faultKind } from '@actorlog/chaos/faults'
import type { Plan } from '@actorlog/chaos/plan'
import { ScenarioError } from '@actorlog/chaos/scenario'
import {
  ApplicationHistory,
  type ApplicationReport,
  conduct,
  eventText,
  fedCount,
  HARNESS_CLIENT_ID,
  inputStories,
  livePlan,
  type RunEvent,
  type RunPlan,
  type RunRequest,
  type RunWorld,
  Secrets,
  type Supervised,
  setUpRun,
  systemReport,
  type TrialProgress,
  whyKilledAtEnd,
} from '@actorlog/chaos-run'
import type { ApplicationRunner } from '@actorlog/chaos-run/runner'
import { type GivenDatabase, openStores, queriesOf, RunDatabases } from '@actorlog/chaos-run/stores'
import { unfinishedWork } from '@actorlog/stateful-system'
import { advanceClocks, injectFault } from './cluster-faults.ts'
import { commandWorld } from './command-world.ts'
import { expectFreeContainers } from './container-names.ts'
import { databasesAmong, givenDatabases, variablesOf } from './database/given-databases.ts'
import { resetStores, runExpectCommands } from './expect-command.ts'
import { httpClient } from './http-client.ts'
import { LogReader } from './log-reader.ts'
import { MissingTopics } from './missing-topics.ts'
import type { Environment } from './process-system.ts'
import { type Program, programsOf } from './programs.ts'
import type { RunCluster, RunClusterOptions } from './run-cluster.ts'
import { messageOf, type RunContext } from './run-context.ts'
import { RunSchemas } from './run-schemas.ts'
import { startFixedProxies, startProxies } from './service-proxy.ts'
import { storeDoors } from './store-doors.ts'

/** Half of the shortest time for which an application must be quiet. */
const LOOK_MS = 500
const FAILURE_REMEDY =
  'handle the error; or pass --restart, if a supervisor starts the application again'
/** Elections and the catching up of replicas take seconds; the rest is for a busy machine. */
const HEALTHY_MS = 60_000

/** The input of a run. */
export interface RunOptions extends RunRequest {
  /** The application gets the address of one broker instead of the list. */
  readonly oneAddress?: boolean
  /** Progress has every event, and not only the steps. */
  readonly verbose?: boolean
  readonly startTimeoutMs: number
  /** Empty if the scenario has `applications`. */
  readonly command: readonly string[]
  /** The name of the container that the command starts. */
  readonly container?: string | undefined
  /** The user has chosen the brokers' port. */
  readonly hasFixedPort?: boolean
  readonly env: Environment
  /** Further variables that get the brokers' address. */
  readonly addressVariables?: readonly string[]
  /** Wins over the scenario's. */
  readonly kafkaVersion?: RunClusterOptions['kafkaVersion']
  /** Starts the cluster, with ports. */
  readonly startCluster: (options: RunClusterOptions) => Promise<RunCluster>
  readonly signal: AbortSignal
  readonly progress: (atMs: number, text: string, isNotice?: boolean) => void
  /** Gets the plan before any fault. */
  readonly planned?: ((plan: RunPlan) => void) | undefined
  /** Gets how far the faults have come, once a second. */
  readonly progressed?: ((progress: TrialProgress) => void) | undefined
  /** Gets what a run has seen whose signal has aborted. The run then rejects. */
  readonly interrupted?: ((report: ApplicationReport) => void) | undefined
  readonly warn: (message: string) => void
  readonly copyOutput: ((text: string) => void) | undefined
}

/** Runs and judges. However it ends, the application's processes and the cluster have ended too. */
export async function runApplication(options: RunOptions): Promise<ApplicationReport> {
  const { env, scenario, command, warn, progress, copyOutput } = options
  const secrets = new Secrets()
  secrets.add([env, scenario, command])
  const masked = (report: ApplicationReport): ApplicationReport => {
    secrets.spare([...report.topics, ...report.groups])
    return secrets.maskedIn(report)
  }
  try {
    const report = await runAndJudge(
      {
        ...options,
        warn: (message) => warn(secrets.masked(message)),
        progress: (atMs, text, isNotice) => progress(atMs, secrets.masked(text), isNotice),
        planned: (plan) => {
          secrets.spare(plan.nodes.flatMap(({ kind, name }) => (kind === 'topic' ? name : [])))
          options.planned?.(secrets.maskedIn(plan))
        },
        interrupted: (seen) => options.interrupted?.(masked(seen)),
        copyOutput: copyOutput && ((text) => copyOutput(secrets.masked(text))),
      },
      secrets,
    )
    return masked(report)
  } catch (error) {
    if (error instanceof ScenarioError) error.message = secrets.masked(error.message)
    throw error
  }
}

async function runAndJudge(options: RunOptions, secrets: Secrets): Promise<ApplicationReport> {
  const { scenario: written, compile } = options
  // A fault of services is checked only when the proxies of the databases are among the services.
  const listed = givenDatabases(livePlan({ ...written, faults: [] }, compile), options.env)
  for (const { address } of listed) secrets.addDatabase(address)
  const proxies = listed.flatMap(({ service }) => service ?? [])
  const services = proxies[0] && { services: [...(written.services ?? []), ...proxies] }
  const { scenario, plan, policy, isBattery, restarts } = setUpRun({
    ...options,
    scenario: { ...written, ...services },
  })
  let startMs = performance.now()
  const now = (): number => Math.round(performance.now() - startMs)
  const over = new AbortController()
  const signal = AbortSignal.any([options.signal, over.signal])
  const schemas = new RunSchemas(options.warn, signal)
  const kafkaVersion = options.kafkaVersion ?? plan.cluster.kafkaVersion
  const newHistory = (): ApplicationHistory =>
    new ApplicationHistory({
      now,
      expect: plan.expect,
      decode: schemas.decode,
      kafkaVersion,
      readWork: unfinishedWork,
    })
  const programs = programsOf(plan, options.command, newHistory, options.container)
  await expectFreeContainers(programs, options.env)
  await using cluster = await options.startCluster({
    brokers: plan.cluster.brokers,
    config: plan.cluster.properties,
    kafkaVersion,
    needsRegistry: plan.faults.some(({ kind }) => faultKind(kind)?.family === 'registry'),
    // The faults cause retries and offset resets, and the checkers judge their effects.
    client: { clientId: HARNESS_CLIENT_ID, onEvent: () => {} },
    listenerCopies: programs.flatMap(({ listeners }) => listeners),
    wrapSockets: (id, sockets) => programs.reduce((inner, each) => each.tapped(id, inner), sockets),
  })
  for (const each of programs) each.connect(cluster)
  secrets.add(cluster.env)
  if (cluster.ownRegistry !== undefined) cluster.ownRegistry.sparesOwner = true
  schemas.connection = cluster.ownRegistry?.connection
  setMaxListeners(0, signal)
  // The user's checks reach the services directly.
  const direct = [...(plan.services ?? []), ...(plan.databases ?? [])].flatMap(
    ({ env, address }) =>
      address === undefined || env === undefined ? [] : [[env, address] as const],
  )
  const addresses = (options.addressVariables ?? []).map(
    (name) => [name, cluster.bootstrapServers] as const,
  )
  const known = { ...options.env, ...cluster.env, ...Object.fromEntries([...addresses, ...direct]) }
  // Also a run that fails before it has begun must close its receivers.
  using _ = { [Symbol.dispose]: () => over.abort() }
  const hasQueries = queriesOf(plan).length > 0
  const doors = storeDoors({ env: known, signal, now })
  const databases = new RunDatabases(
    listed[0] || !hasQueries ? listed : databasesAmong(plan, known),
    plan,
    doors,
  )
  await databases.open()
  const stores = await openStores(plan, doors, databases)
  const env = { ...known, ...stores.env }
  const [first, ...others] = programs
  const context = { cluster, history: first.history, schemas, env, signal, now, warn: options.warn }
  const missing = programs.map(
    ({ history, command }) =>
      new MissingTopics(
        { ...context, history },
        typeof command === 'string' ? command.split(' ') : command,
      ),
  )
  const supervised = ({ name, slots, history }: Program, at: number): Supervised => ({
    ...{ name, slots, history, isReplicated: slots > 1 },
    restarts: (exit) => restarts(exit, history, now(), missing[at]?.isRecent),
  })
  const http = await httpClient(plan, signal)
  const proxied = new Map<string, Environment>()
  let givenUp: { readonly reason: string; report?: ApplicationReport } | undefined
  const processes = await commandWorld(cluster, {
    ...options,
    hasOnlyContainers: programs.every((each) => each.containerOf(0) !== undefined),
    isAlone: others.length === 0 && first.slots === 1,
    giveUp: (reason) => {
      if (signal.aborted) return options.warn(reason)
      givenUp = { reason }
      over.abort()
    },
    startOf: (slot, name) => {
      const program = others.find((each) => each.name === name) ?? first
      const port = program === first ? http.portOf(slot) : undefined
      const own = {
        ...proxied.get(`${name} ${slot}`),
        ...(port !== undefined && { PORT: String(port) }),
      }
      return {
        command: program.command,
        container: program.containerOf(slot),
        env: { ...program.envOf(env, slot, options.oneAddress), ...own },
      }
    },
    seed: plan.seed,
    now,
    signal,
  })
  let started: readonly ApplicationRunner[] = []
  const world: RunWorld = {
    ...processes,
    http,
    get nowMs() {
      return now()
    },
    ...{ plan, signal, startMs: options.startTimeoutMs, catchUpMs: 0, lookMs: LOOK_MS },
    written: { scenario, options: options.compile },
    variables: variablesOf(plan, known),
    ...stores.inWorld(),
    abandonedTransactions: await transactionReader(
      [...listed, ...databasesAmong(plan, known)],
      context,
    ),
    applications: [supervised(first, 0), ...others.map((each, at) => supervised(each, at + 1))],
    prepare: async (runners) => {
      started = runners
      void recordElections(cluster, programs)
      // Loaded now, so that the first fault is not late.
      await Promise.all([createTopics(context, plan), import('@actorlog/fault-injector/injector')])
      const { services = [] } = plan
      await startFixedProxies(runners, services, signal, env)
      for (const [at, runner] of runners.entries()) {
        const own = { ...programs[at]?.envOf(env), ...stores.env }
        for (let slot = 0; slot < runner.instances.slots; slot++)
          proxied.set(
            `${runner.name} ${slot}`,
            await startProxies(runner, services, signal, own, slot),
          )
      }
      await resetStores(context, plan)
      startMs = performance.now()
      if (plan.cluster.properties['auto.create.topics.enable'] !== 'false')
        for (const [at, runner] of runners.entries()) void missing[at]?.create(runner)
    },
    feedMaker: (feed) => schemas.feedMaker(feed, signal),
    inject: (fault, acted) => {
      const history = started[0]?.applications.sender ?? first.history
      return injectFault({ ...context, history }, plan.seed, fault, acted)
    },
    advanceClocks: (ms) => advanceClocks(context, ms),
    openLogs: (signal) => new LogReader({ ...context, signal }, stores),
    heal: () => heal(context),
    runCommands: (evidence, isFinished) =>
      runExpectCommands(
        context,
        plan,
        fedCount({ plan, logs: evidence.logs }),
        (by, ids) => inputStories(evidence, by, ids),
        isFinished,
        whyKilledAtEnd(evidence.history),
      ),
    told: (event) => {
      if (options.verbose || isProgress(event, isBattery)) options.progress(now(), eventText(event))
    },
    planned: (shown) => options.planned?.(shown),
    progressed: (progress) => options.progressed?.(progress),
    interrupted: (judged) => {
      const report = systemReport(plan, judged)
      if (givenUp) givenUp.report = report
      else options.interrupted?.(report)
    },
    noticed: (text) => options.progress(now(), text, true),
    failed: (error) => options.warn(`a part of the run has stopped: ${messageOf(error)}`),
  }
  try {
    const judged = (await conduct(world, policy)).map(({ harness, ...each }) => ({
      ...each,
      harness: {
        ...harness,
        inconclusive: [...(harness.inconclusive ?? []), ...schemas.inconclusive],
        failureRemedy: options.restart ? 'handle the error' : FAILURE_REMEDY,
        scenario: options.scenario,
        securityProtocol: cluster.env['KAFKA_SECURITY_PROTOCOL'],
      },
    }))
    const report = systemReport(plan, judged)
    return { ...report, findings: [...report.findings, ...stores.notes()] }
  } catch (error) {
    if (givenUp?.report === undefined) throw error
    const { report, reason } = givenUp
    if (report.verdict !== 'violated') return { ...report, inconclusive: [reason] }
    options.warn(reason)
    return report
  } finally {
    over.abort()
    await Promise.all(started.map((runner) => runner.stop()))
  }
}

/** Undefined without MongoDB, whose driver is then not loaded. */
async function transactionReader(
  databases: readonly GivenDatabase[],
  context: RunContext,
): Promise<RunWorld['abandonedTransactions']> {
  const all = databases.flatMap(({ address }) => (address.dialect === 'mongodb' ? address : []))
  if (all.length === 0) return undefined
  const { abandonedTransactions } = await import('./database/abandoned-transactions.ts')
  return abandonedTransactions([...new Map(all.map((it) => [it.url, it])).values()], context)
}

/** The battery shows its steps in the place of their faults. No run shows each error of a request. */
function isProgress(event: RunEvent, isBattery: boolean): boolean {
  if (event.type === 'fault') return !isBattery && event.kind !== 'request-errors'
  if (event.type === 'started') return !isBattery || event.instance === 1
  if (event.type === 'crashed' && event.accepted !== undefined) return true
  return !isBattery || !['crashed', 'paused', 'terminated'].includes(event.type)
}

async function recordElections(cluster: RunCluster, programs: readonly Program[]): Promise<void> {
  for await (const { type, detail } of cluster.events()) {
    const { topic, partition, to, leaderEpoch } = detail
    if (type !== 'election' || typeof topic !== 'string') continue
    const numbers = { partition: Number(partition), leader: Number(to), epoch: Number(leaderEpoch) }
    for (const { history } of programs) history.note({ type: 'leader', topic, ...numbers })
  }
}

async function createTopics({ cluster, signal }: RunContext, plan: Plan): Promise<void> {
  const topics = [...plan.topics]
  if (topics.length > 0) await cluster.admin.createTopics(topics, { signal })
}

/** The reason why the run is inconclusive, if the cluster does not recover. */
async function heal({ cluster, signal }: RunContext): Promise<string | undefined> {
  await cluster.chaos.healAll()
  try {
    await cluster.until.healthy({ timeout: HEALTHY_MS, signal })
    return undefined
  } catch (error) {
    signal.throwIfAborted()
    return `the cluster did not recover, which is not the application's fault: ${messageOf(error)}`
  }
}
