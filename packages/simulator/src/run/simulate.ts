// A run from its plan to its verdict: boot ─▶ load and faults ─▶ heal ─▶ settle ─▶ read everything ─▶ check.
import { countPlaces } from '@actorlog/assert'
import { OFFSETS_TOPIC, type Plan } from '@actorlog/chaos/plan'
import type { Delivery } from '@actorlog/runtime'
import {
  checkers,
  type Evidence,
  type FinalRead,
  type Finding,
  hasOtherDisk,
} from '@actorlog/simulator-checkers/checkers'
import { History, type Operation } from '@actorlog/simulator-checkers/history'
import { Application, isOfApplication } from '../application/application.ts'
import { Administrator } from '../clients/index.ts'
import { Library } from '../library/library.ts'
import { libraryKind } from '../library/workloads/index.ts'
import { type RunningWorkload, readAll, type Stage, workloadKinds } from '../workloads/index.ts'
import { SimWorld } from '../world/sim-world.ts'
import { isServed, isWritable, leaveCore } from './core.ts'
import { errorFinding } from './error-finding.ts'
import { FaultInjector } from './fault-injector.ts'
import { groupLogs } from './group-logs.ts'
import { Narrator } from './narrator.ts'
import { Observer } from './observer.ts'
import { type Settled, settle } from './settling.ts'
import { storedReplicas } from './stored-replicas.ts'
import { pass, passFor, passUntil } from './time.ts'
import { UnreadableGroups } from './unreadable-groups.ts'
import type { RunCounts, Simulate, SimulateOptions, Verdict } from './verdict.ts'

/** A cluster without faults starts and creates its topics within this time. */
const BOOT_MS = 60_000
const READ_MS = 60_000
/** Longer than any client waits for a lost answer. */
const REST_MS = 35_000
/** By then leaders have told their followers everything: no fetch waits longer (`replica.fetch.wait.max.ms`). */
const TOLD_MS = 1_500
const US_PER_MS = 1000
/** How often the run refreshes its view of the cluster: when it is healthy, and while waiting for that. */
const CALM_LOOK_MS = 1_000
const SETTLE_LOOK_MS = 250

/** Runs a plan. One at a time per thread, since the places reached in the code are counted globally. */
export const simulate: Simulate = async (plan, options = {}) => {
  const world = await SimWorld.open(plan, observerOf(options))
  const run = new Run(plan, world, options)
  try {
    return await run.toTheEnd()
  } catch (error) {
    if (error instanceof EarlyEnd) return run.brokenOff(error.finding)
    if (options.reportsErrors !== true) throw error
    return run.brokenOff(errorFinding(error, world.kernel.nowUs))
  } finally {
    countPlaces(undefined)
    run.close()
    await world.close()
  }
}

/** An invariant does not hold, and continuing would only hide it; or nobody wants to know what comes next. */
class EarlyEnd extends Error {
  readonly finding: Finding | undefined

  constructor(finding?: Finding) {
    super(finding?.sentence)
    this.finding = finding
  }
}

class Run {
  readonly #plan: Plan
  readonly #world: SimWorld
  readonly #options: SimulateOptions
  readonly #history: History
  readonly #faults: FaultInjector
  readonly #observer: Observer
  readonly #narrator: Narrator | undefined
  readonly #unreadable: UnreadableGroups
  readonly #places: Record<string, number> = {}
  readonly #application: Application | undefined
  readonly #library: Library | undefined
  #workloads: readonly RunningWorkload[] = []
  #administrator: Administrator | undefined
  /** Brokers that must be healthy at the end. */
  #core: ReadonlySet<number>

  constructor(plan: Plan, world: SimWorld, options: SimulateOptions) {
    this.#plan = plan
    this.#world = world
    this.#unreadable = new UnreadableGroups(world)
    this.#options = options
    this.#core = new Set(world.cluster.brokers)
    this.#faults = new FaultInjector(world, plan.faults, (entry) => options.told?.(entry))
    world.activeFaults.acting = () => this.#faults.acting
    const { told } = options
    this.#narrator = told && new Narrator(() => world.kernel.nowUs, told)
    this.#history = new History(
      () => world.kernel.nowUs,
      (operation) => {
        this.#faults.ended(operation)
        world.witness.ended(operation)
        this.#narrator?.ended(operation)
      },
    )
    this.#observer = new Observer(world.clients.open(), world.cluster)
    world.broken = (finding) => {
      // Deferred: the error must not hit the actor whose message has revealed it.
      world.later(0, () => {
        throw new EarlyEnd(finding)
      })
    }
    // Feeds beside built-in workloads and without a program are for `chaos run`, which brings the application.
    const isBuiltInOnly =
      plan.workloads.some((each) => !isOfApplication(each)) &&
      plan.workloads.every(({ kind }) => kind !== 'program')
    const hasApplication =
      (plan.workloads.some(isOfApplication) && !isBuiltInOnly) || plan.expect !== undefined
    this.#application = hasApplication ? this.#openApplication() : undefined
    const hasLibrary = plan.workloads.some(({ kind }) => libraryKind(kind) !== undefined)
    this.#library = hasLibrary
      ? new Library({ plan, world, faults: this.#faults, told })
      : undefined
    countPlaces((place) => {
      this.#places[place] = (this.#places[place] ?? 0) + 1
      this.#faults.reached(place, world.system.turning)
    })
  }

  #openApplication(): Application {
    const application: Application = new Application(this.#plan, this.#world, this.#faults, () => {
      // The other checks need a cluster that has settled.
      const { findings } = application.verdict()
      throw new EarlyEnd(findings.find(({ checker }) => checker === 'application-failed'))
    })
    return application
  }

  async toTheEnd(): Promise<Verdict> {
    const { endsAtMs } = this.#options
    if (endsAtMs !== undefined)
      this.#world.later(endsAtMs, () => {
        throw new EarlyEnd()
      })
    await this.#boot()
    await this.#trouble()
    const settled = await this.#settle()
    await this.#application?.finish()
    const judged = this.#application?.verdict()
    this.#world.witness.sample('healed')
    const closedAtUs = this.#world.kernel.nowUs
    this.close()
    const reads = await this.#readAll()
    this.#observer.close()
    this.#history.close()
    const evidence = this.#evidence(reads, { ...settled, closedAtUs })
    await this.#rest(settled.unsettled.length === 0)
    const library = this.#library?.verdict()
    const findings = [library?.findings, this.#findings(evidence), judged?.findings]
    return {
      ...this.#verdict(findings.flatMap((each) => each ?? [])),
      ...(library && { library: library.counts }),
      ...(judged && { application: judged.outcome }),
    }
  }

  /** Releases the real resources of the workloads: programs have their own threads. */
  close(): void {
    const running = this.#workloads
    this.#workloads = []
    for (const workload of running) workload.close()
    this.#application?.close()
    // Later answers to the administrator do not belong to the history.
    this.#administrator?.close()
  }

  /** The verdict of a run that ended early, usually because of an invariant. */
  brokenOff(finding: Finding | undefined): Verdict {
    if (finding !== undefined) this.#tell('run', finding.sentence)
    // Closing clients may still end their operations.
    this.close()
    this.#history.close()
    return this.#verdict(finding === undefined ? [] : [finding])
  }

  async #boot(): Promise<void> {
    const { system } = this.#world
    await passFor(system, BOOT_MS, this.#world.boot())
    const { features } = this.#plan.cluster
    if (features !== undefined)
      await passFor(system, BOOT_MS, this.#observer.lowerFeatures(features))
    const topics = [...this.#plan.topics, ...(this.#library?.topics ?? [])]
    let isMade = topics.length === 0
    this.#observer.createTopics(topics, () => {
      isMade = true
    })
    await passUntil(system, BOOT_MS, () => isMade)
    this.#observer.follow(SETTLE_LOOK_MS)
    const isWell = await passUntil(system, BOOT_MS, () => this.#unwell().length === 0)
    if (!isWell) throw new Error(`the cluster did not start: ${this.#unwell().join('; ')}`)
    this.#tell('run', 'the cluster is ready')
    const { cluster } = this.#world
    this.#narrator?.begin(cluster)
    this.#world.onEvent((event) => this.#narrator?.happened(event))
  }

  async #trouble(): Promise<void> {
    const { system, clients } = this.#world
    this.#observer.rest()
    this.#observer.findController()
    this.#world.cluster.trouble()
    const administrator = new Administrator(clients.open(), this.#history, 'faults')
    this.#administrator = administrator
    this.#world.administered = (request) => administrator.ask(request)
    const builtIn = this.#plan.workloads.filter((plan) => !isOfApplication(plan))
    this.#workloads = builtIn.map((plan) => {
      const stage = this.#stage(plan.id, plan.only)
      const ofLibrary = libraryKind(plan.kind)
      if (ofLibrary && this.#library) return this.#library.start(ofLibrary, plan, stage)
      const kind = workloadKinds.find(({ name }) => name === plan.kind)
      if (kind === undefined) throw new Error(`there is no workload '${plan.kind}'`)
      return kind.start(stage, plan)
    })
    if (this.#application !== undefined) await this.#application.start()
    this.#faults.begin()
    await pass(system, system.nowMs + this.#plan.troubleMs)
  }

  /** Heals the cluster, and waits until it is healthy. */
  async #settle(): Promise<Settled> {
    const { mode, withinMs } = this.#plan.healing
    this.#faults.healAll()
    if (mode === 'core') this.#core = leaveCore(this.#world, (broker) => this.#hasNewDisk(broker))
    this.#tell(
      'run',
      mode === 'core' ? `healed brokers ${[...this.#core].join(', ')}` : 'all faults healed',
    )
    this.#world.cluster.heal()
    this.#observer.follow(SETTLE_LOOK_MS)
    return await settle(this.#world, this.#workloads, {
      core: this.#core,
      withinMs,
      unwell: () => this.#unwell(),
      calmed: () => this.#observer.follow(CALM_LOOK_MS),
      isWritable: (partition) => isWritable(this.#plan, partition, this.#core),
    })
  }

  #hasNewDisk(broker: number): boolean {
    return this.#faults.spans.some((trouble) => hasOtherDisk(trouble, broker))
  }

  /** After all clients have left: whatever remains now, remains forever. */
  async #rest(isSettled: boolean): Promise<void> {
    const { system, witness } = this.#world
    await pass(system, system.nowMs + TOLD_MS)
    await passUntil(system, system.nowMs + REST_MS, () => witness.isAtRest)
    const isWhole = this.#core.size === this.#world.cluster.brokers.length
    witness.sample(isSettled && isWhole ? 'end' : 'now and then')
    await pass(system, system.nowMs)
  }

  async #readAll(): Promise<readonly FinalRead[]> {
    const { system } = this.#world
    if (this.#plan.topics.length === 0) return []
    let found: readonly FinalRead[] | undefined
    const reading = readAll(this.#stage('read', undefined), (reads) => {
      found = reads
    })
    await passUntil(system, system.nowMs + READ_MS, () => found !== undefined)
    reading.close()
    return found ?? []
  }

  /** What is unhealthy in a cluster without faults, in words. */
  #unwell(): string[] {
    const { cluster, processes } = this.#world
    const core = [...this.#core]
    const down = core.filter((broker) => processes.state(broker) !== 'running')
    const fenced = core.filter((broker) => !cluster.living.has(broker))
    const partitions = cluster.partitions()
    const expected = this.#plan.topics.reduce((sum, topic) => sum + topic.partitions, 0)
    return [
      ...down.map((broker) => {
        const why = processes.failure(broker)
        return `broker ${broker} is ${processes.state(broker)}${why === undefined ? '' : `: ${why}`}`
      }),
      ...fenced.map((broker) => `broker ${broker} is fenced`),
      ...(partitions.length < expected ? ['partitions are missing'] : []),
      ...partitions
        .filter((partition) => !isServed(partition, this.#core, cluster.living))
        .map((its) => `${its.topic}-${its.partition} has leader ${its.leader}, ISR ${its.isr}`),
    ]
  }

  #stage(id: string, only: readonly number[] | undefined): Stage {
    const world = this.#world
    const wanted = only === undefined ? undefined : new Set(only)
    const isKafka3 = this.#plan.cluster.kafkaVersion === '3.9'
    return {
      history: this.#history,
      topics: this.#plan.topics,
      brokers: this.#plan.cluster.brokers,
      racks: this.#plan.cluster.racks,
      isKafka3,
      openClient: (dialect) => ({ ...world.clients.open(dialect), isKafka3 }),
      openCaller: (parts) => world.clients.openCaller(parts),
      coordinatorFound: (group, broker) => world.cluster.coordinatorIs(group, broker),
      isCoordinated: (group) => !this.#unreadable.has(group),
      areDisksIntact: () =>
        world.cluster.brokers.every((id) => ['none', 'refused'].includes(world.disks.harm(id))),
      get nowMs() {
        return world.nowMs
      },
      later: (ms, due) => world.later(ms, due),
      // Not cached by the world: each stream is requested once, and there is one per operation.
      random: (key) => world.system.random(`workload/${id}/${key}`),
      wants: (ordinal) => wanted?.has(ordinal) ?? true,
    }
  }

  #evidence(
    finalReads: readonly FinalRead[],
    times: Settled & Pick<Evidence, 'closedAtUs'>,
  ): Evidence {
    const world = this.#world
    const names = this.#plan.topics.map(({ name }) => name)
    return {
      plan: this.#plan,
      operations: this.#history.operations,
      finalReads,
      replicas: storedReplicas(world, [...names, OFFSETS_TOPIC]),
      excused: world.disks.excused,
      groupLogs: groupLogs(world, world.cluster.groups()),
      uncoordinated: this.#unreadable.namedBy(this.#history.operations),
      faultSpans: this.#faults.spans,
      repeatedRequests: world.calls.repeated,
      members: {
        memberships: world.witness.memberships.all(),
        requests: world.calls.ofMembers,
        outages: world.witness.memberships.outages,
      },
      elections: world.witness.elections,
      topicSpans: world.witness.topicSpans,
      endedAtUs: world.kernel.nowUs,
      ...times,
    }
  }

  #findings(evidence: Evidence): readonly Finding[] {
    const { checks } = this.#plan
    const findings: Finding[] = []
    for (const checker of checkers)
      if (checks === undefined || checks.includes(checker.id))
        findings.push(...checker.check(evidence))
    return findings
  }

  #verdict(findings: readonly Finding[]): Verdict {
    const { system, witness, clients } = this.#world
    const { shapes } = clients
    return {
      plan: this.#plan,
      hash: system.eventHash,
      findings,
      fired: this.#faults.fired,
      places: this.#places,
      looks: witness.counts,
      excused: witness.excused,
      shapes,
      counts: {
        ...countsOf(this.#history.operations, system, this.#library?.counts),
        shapes: Object.keys(shapes).length,
      },
    }
  }

  #tell(lane: string, what: string): void {
    this.#options.told?.({ atUs: this.#world.kernel.nowUs, lane, what })
  }
}

/** Reports every message that an actor receives, until the callback returns false. */
function observerOf({ traced }: SimulateOptions): ((delivery: Delivery) => void) | undefined {
  if (traced === undefined) return undefined
  let isWanted = true
  return ({ atMs, node, kind, message }) => {
    if (!isWanted) return
    const atUs = Math.round(atMs * US_PER_MS)
    isWanted = traced({ atUs, text: `${node} ${kind} ${message.type}` })
  }
}

function countsOf(
  operations: readonly Operation[],
  { eventCount, nowMs }: { readonly eventCount: number; readonly nowMs: number },
  ofLibrary: Library['counts'] | undefined,
): Omit<RunCounts, 'shapes'> {
  const counts = { operations: 0, ok: 0, fail: 0, info: 0, acknowledged: 0, read: 0, ...ofLibrary }
  counts.operations += operations.length
  for (const operation of operations) {
    if (operation.outcome !== 'open') counts[operation.outcome]++
    if (operation.outcome !== 'ok') continue
    if (operation.f === 'send') counts.acknowledged += operation.values.length
    if (operation.f === 'poll') counts.read += operation.values.length
  }
  return { events: eventCount, virtualMs: nowMs, ...counts }
}
