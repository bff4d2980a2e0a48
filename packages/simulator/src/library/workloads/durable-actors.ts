// Durable actors that move between processes while they are asked. The state of each is the list of its events.
import { pick } from '@actorlog/chaos/plan'
import type { Client } from '@actorlog/client'
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import type { StatefulSystem } from '@actorlog/stateful-system'
import { type Ask, checkActor } from '../checkers/c85-durable-state.ts'
import { causesOf } from '../checkers/c87-own-errors.ts'
import { checkKeys } from '../checkers/c97-other-keys.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { isVisible } from '../logs/committed-log.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import { isRefusal, startSystem } from './actor-system.ts'
import {
  choice,
  DEPOSED_FIRST_BROKER,
  deposedLeader,
  isSilent,
  KILLED_PROCESS,
  lostAnswers,
  PARTITIONS,
  RATE,
  TRANSACTIONS_TOPIC,
} from './choices.ts'
import { DEPLOYMENT, Deployment, type DeploymentParams, NEW, OLD } from './deployment.ts'
import { DurableTells, type TellParams, toldName } from './durable-tells.ts'
import { type ListDefinition, type ListRef, listActor } from './list-actor.ts'
import { CHANGE, type ChangeParams, TopicChanges } from './topic-changes.ts'

type DurableParams = ChangeParams &
  DeploymentParams &
  TellParams & {
    readonly actors: number
    /** When an actor moves to the next host: at random, or as a health check would move it, after a slow reply. */
    readonly moves: string
  }

/** The actors of one process. */
interface Host {
  readonly system: StatefulSystem
  readonly version: number
  readonly definition: ListDefinition
  readonly refs: Map<string, Promise<ListRef | undefined>>
}

const HOSTS = 6
const SLOW_MS = 1_000
const ASK_MS = 10_000
const RETRY_MS = 500
/** Of all operations. */
const RATES = { move: 0.12, stop: 0.04, throw: 0.05 }

export const durableActors: LibraryKind<DurableParams> = {
  name: 'durable-actors',
  summary:
    'durable actors that are asked, told through outages, stopped and taken over by another process',
  params: {
    rate: RATE,
    actors: { type: 'number', min: 1, max: 4, mild: 1 },
    partitions: PARTITIONS,
    writes: choice('events', 'events', 'states'),
    snapshotEvery: { type: 'number', min: 2, max: 100, mild: 100 },
    change: CHANGE,
    moves: choice('at-random', 'when-slow', 'when-slow'),
    ...DEPLOYMENT,
    outage: choice('none', 'short', 'long'),
  },
  calls: {
    often: ['Produce', 'EndTxn', 'Fetch'],
    seldom: ['InitProducerId', 'FindCoordinator', 'ListOffsets', 'AddPartitionsToTxn'],
  },
  stateTopics: [TRANSACTIONS_TOPIC],
  topics: (id, { partitions, outage }) =>
    (outage === 'none' ? [id] : [id, toldName(id)]).map((name) => ({
      name: `${name}-journal`,
      partitions,
      config: { 'retention.ms': '-1' },
    })),
  aimedFaults: (id) => [
    deposedLeader(`${id}-journal`),
    lostAnswers('EndTxn'),
    KILLED_PROCESS,
    DEPOSED_FIRST_BROKER,
  ],
  start: (stage, params) => new Asking(stage, params),
}

class Asking implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #params: DurableParams
  readonly #journal: string
  readonly #changes: TopicChanges
  readonly #deployment: Deployment<Host>
  readonly #tells: DurableTells | undefined
  readonly #actors: readonly string[]
  /** The host that each actor was last moved to. */
  readonly #owners = new Map<string, number>()
  /** The actors whose present host has replied slowly. */
  readonly #slow = new Set<string>()
  readonly #asks: Ask[] = []
  /** The actors that the new code has started, which the old code may then refuse. */
  readonly #upgraded = new Set<string>()
  /** The refusals of other actors, in words. */
  readonly #refusals: string[] = []
  /** Undefined for an actor that has refused to start. */
  readonly #finals = new Map<string, readonly string[] | undefined>()

  constructor(stage: LibraryStage, params: DurableParams) {
    this.#stage = stage
    this.#params = params
    this.#journal = `${stage.id}-journal`
    this.#changes = new TopicChanges(stage, this.#journal, params)
    this.#actors = Array.from({ length: params.actors }, (_, at) => `a${at}`)
    this.#deployment = new Deployment(stage, params, {
      members: HOSTS,
      rate: params.rate,
      start: async (client, process, { version }) => {
        const host = await this.#host(client, process, version)
        // A standby with an idle actor of its own: what it knows of the journal is old when another moves to it.
        if (params.moves === 'when-slow') await this.#spawn(host, `own-${process.id}`, process)
        return host
      },
    })
    this.#tells = params.outage === 'none' ? undefined : new DurableTells(stage, params)
  }

  get progressAtUs(): number | undefined {
    return this.#tells?.progressAtUs
  }

  operate(ordinal: number, isCalm: boolean): void {
    const { rate, moves } = this.#params
    if (!isCalm) this.#changes.operate(ordinal)
    this.#deployment.operate(ordinal, isCalm)
    if (isSilent(this.#stage, ordinal, rate)) return
    this.#tells?.operate(ordinal, isCalm)
    const random = this.#stage.random(`op/${ordinal}`)
    const id = pick(this.#actors, random)
    const isMoved =
      !isCalm && (moves === 'when-slow' ? this.#slow.delete(id) : random.next() < RATES.move)
    const owner = ((this.#owners.get(id) ?? 0) + (isMoved ? 1 : 0)) % HOSTS
    this.#owners.set(id, owner)
    const isStopped = isMoved || (!isCalm && random.next() < RATES.stop)
    const events = Array.from({ length: 1 + random.below(2) }, (_, at) => `e${ordinal}.${at}`)
    const throws = random.next() < RATES.throw
    const slowAtUs = this.#stage.nowUs + SLOW_MS * 1000
    this.#deployment.members[owner]?.use(async (host, process) => {
      const known = host.refs.get(id)
      const spawned = (isStopped ? undefined : known) ?? this.#spawn(host, id, process)
      host.refs.set(id, spawned)
      const ref = await spawned
      const result = ref && (await this.#add(ref, { id, events, throws }, process))
      if ((result ?? 'ended') === 'ended' && host.refs.get(id) === spawned) host.refs.delete(id)
      const isSlow = result === 'replied' && this.#stage.nowUs > slowAtUs
      if (isSlow && this.#owners.get(id) === owner) this.#slow.add(id)
    })
  }

  /** A process that knows nothing recovers every actor. */
  hold(): void {
    this.#tells?.hold()
    for (const host of this.#deployment.members) host.close()
    const version = this.#params.deploys === 'versions' ? NEW : OLD
    new Service(this.#stage, async (client, process) => {
      const host = await this.#host(client, process, version)
      for (const id of this.#actors) {
        if (this.#finals.has(id)) continue
        try {
          const ref = await host.system.spawn(host.definition, id)
          this.#finals.set(id, await ref.ask.get())
        } catch (error) {
          if (!isRefusal(error) || !this.#isRecreated) throw error
          this.#finals.set(id, undefined)
        }
      }
    })
  }

  unsettled(): readonly string[] {
    return this.#actors
      .filter((id) => !this.#finals.has(id))
      .map((id) => `actor ${this.#stage.id}/${id} does not recover`)
      .concat(this.#tells?.unsettled() ?? [])
  }

  check(): readonly Violation[] {
    const records = this.#stage.logs(this.#journal).flatMap((log) => log.records.filter(isVisible))
    const hasJournal = this.#params.writes === 'events' && !this.#isRecreated
    const causes = this.#upgraded.size > 0 && !this.#isRecreated ? ['a rollback'] : []
    const ofKeys = checkKeys({ causes, stopped: this.#refusals, atUs: this.#stage.nowUs })
    const ofActors = this.#actors.flatMap((id) =>
      checkActor({
        actor: `${this.#stage.id}/${id}`,
        asks: this.#asks.filter((ask) => ask.actor === id),
        final: this.#finals.get(id),
        journal: hasJournal
          ? records.filter(({ key }) => key === id).map(({ value }) => value)
          : undefined,
        faultSpans: this.#stage.faultSpans,
      }),
    )
    return [...ofActors, ...ofKeys, ...(this.#tells?.check() ?? [])]
  }

  get #isRecreated(): boolean {
    return this.#stage.logs(this.#journal).some(({ isDeleted }) => isDeleted)
  }

  async #host(client: Client, process: SimProcess, version: number): Promise<Host> {
    const system = await startSystem(client, process, () => {})
    return {
      system,
      version,
      definition: listActor(this.#stage.id, this.#params, version),
      refs: new Map(),
    }
  }

  /** Replaces the instance that the host may have. */
  async #spawn(
    { system, version, definition, refs }: Host,
    id: string,
    process: SimProcess,
  ): Promise<ListRef | undefined> {
    await refs.get(id)
    if (version === NEW) this.#upgraded.add(id)
    try {
      const old = system.lookup(definition, id)
      if (old !== undefined) await system.stop(old, { timeout: RETRY_MS })
      const ask: Ask = { actor: id, events: [], calledAtUs: this.#stage.nowUs }
      const ref = await system.spawn(definition, id)
      ask.state = await ref.ask.get()
      ask.endedAtUs = this.#stage.nowUs
      this.#asks.push(ask)
      process.tell(`recovers ${id} with ${ask.state.length} events`)
      return ref
    } catch (error) {
      this.#stage.caught(error)
      if (isRefusal(error) && !this.#upgraded.has(id))
        this.#refusals.push(
          `actor ${id}, which only the old code has run, is refused: ${messageOf(error)}`,
        )
      process.tell(`cannot start ${id}: ${messageOf(error)}`)
      await process.sleep(RETRY_MS)
      return undefined
    }
  }

  async #add(ref: ListRef, message: Add, process: SimProcess): Promise<AddResult> {
    const { id, events, throws } = message
    const ask: Ask = { actor: id, events, calledAtUs: this.#stage.nowUs, isRefused: throws }
    this.#asks.push(ask)
    try {
      ask.state = await ref.with({ timeout: ASK_MS }).ask.add(events, throws)
      process.tell(`${id} adds ${events}: ${ask.state.length} events`)
      this.#stage.ended('send', 'ok', events.length)
      return 'replied'
    } catch (error) {
      this.#stage.caught(error)
      const [outcome] = causesOf(error).flatMap((cause) =>
        cause instanceof Error && 'outcome' in cause ? [cause.outcome] : [],
      )
      ask.isRefused ||= outcome === 'not-written'
      process.tell(`${id} adds ${events}: ${outcome ?? 'unknown'} (${messageOf(error)})`)
      this.#stage.ended('send', ask.isRefused ? 'fail' : 'info')
      return codeOf(error) === 'ACTOR_FENCED' || codeOf(error) === 'ACTOR_DEAD' ? 'ended' : 'failed'
    } finally {
      ask.endedAtUs = this.#stage.nowUs
    }
  }
}

/** After 'failed' the instance can go on. */
type AddResult = 'replied' | 'failed' | 'ended'

interface Add {
  readonly id: string
  readonly events: readonly string[]
  readonly throws: boolean
}
