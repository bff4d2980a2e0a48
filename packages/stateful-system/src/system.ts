// A system of actors that can reach a cluster: it runs durable actors and processors too.
import { accessSync, constants, mkdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { CallOptions, Client, Duration } from '@actorlog/client'
import { OPENTELEMETRY } from '@actorlog/client/telemetry-registration'
import type { Caller } from '@actorlog/entities'
import type { EntityIdOptions, EntityIdPage } from '@actorlog/entities/tools'
import type { ProcessorDefinition, ProcessorReader, StateReader } from '@actorlog/processors'
import {
  type SystemView as ActorSystemView,
  checkInteger,
  checkKeys,
  type InspectOptions,
  invalid,
  messageOf,
  PlainSystem,
  type PlainSystemOptions,
  SYSTEM_OPTIONS,
  type SystemParts,
  startParts,
} from '@actorlog/runtime/actors'
import type { ClusterConnection } from '@actorlog/stateful-engine/cluster'
import type {
  Member,
  ProgramView,
  RunnableDefinition,
  RunningProcessor,
} from '@actorlog/stateful-engine/engine'
import type {
  EntityDefinition,
  EntityRef,
  WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
import type { WorkflowRef } from '@actorlog/workflows'
import type {
  WorkflowAcceptance,
  WorkflowCheck,
  WorkflowCheckOptions,
  WorkflowRuns,
  WorkflowStatus,
} from '@actorlog/workflows/tools'
import * as onDemand from './on-demand.ts'

/** How long `close` waits for open calls to entities. Nobody may be there to answer them. */
const DRAIN_MS = 2000
/** How long it waits for the replies of the last commits. */
const REPLIES_MS = 500
/** The end of its time is kept for those, and for leaving the groups: a fifth, and at most this. */
const LEAVE_MS_MAX = 1000

/** The server of a system's page. */
export interface SystemPage {
  readonly url: string
  close(): Promise<void>
}

/** Options of `System.start`. */
export interface StatefulSystemOptions extends PlainSystemOptions {
  /**
   * The result of `Cluster.start` or `Cluster.connect`. Durable actors, entities and processors need it. Close the
   * system before the cluster.
   */
  readonly cluster?: {
    /** How the system's threads connect to the cluster. */
    readonly connection: ClusterConnection
  }
  /** A directory for the state of entities and processors, which then need not fit in memory. Created if missing. */
  readonly stateDir?: string | URL | undefined
}

/** What `system.inspect()` resolves to. */
export interface SystemView extends ActorSystemView {
  /** The kinds of entities, the processors and the workflows that the system runs, in the order of `run`. */
  readonly programs: readonly ProgramView[]
}

/** A system that also runs entities, workflows, processors and durable actors, on a cluster. */
export class StatefulSystem extends PlainSystem {
  readonly #members = new Map<string, Member>()
  /** By member, for a system with a state directory that has not warned of the limit on open files. */
  #partitionsOnDisk: Map<string, number> | undefined
  #caller: Caller | undefined
  #isReleased = false
  #page: SystemPage | undefined
  readonly #readers = new WeakMap<object, StateReader>()

  /** Resolves when all worker threads are running. */
  static override start(options: StatefulSystemOptions = {}): Promise<StatefulSystem> {
    return StatefulSystem.open(options, [], (parts) => new StatefulSystem(parts))
  }

  /** The start of a subclass too, which takes the options `further` itself. */
  protected static async open<Made extends StatefulSystem>(
    options: StatefulSystemOptions,
    further: readonly string[],
    make: (parts: SystemParts) => Made,
  ): Promise<Made> {
    checkKeys(options, [...SYSTEM_OPTIONS, 'cluster', 'stateDir', ...further], 'System.start()')
    const connection = options.cluster?.connection
    if (options.cluster !== undefined && connection === undefined)
      throw invalid("'cluster' takes what Cluster.start() or Cluster.connect() resolves to.")
    const stateDir = options.stateDir === undefined ? undefined : prepareDirectory(options.stateDir)
    // Or the system would take partitions that it cannot run.
    if (stateDir !== undefined) onDemand.loadLmdb()
    const access = connection && onDemand.accessOf(connection, options.workers !== 0, stateDir)
    // Each thread needs an SDK of its own, and `node --import` is the usual way to start one.
    const inheritsPreloads = access?.isTraced === true && onDemand.openTelemetry()?.hasSdk === true
    const parts = await startParts(options, {
      data: access,
      // The id comes from the connection's random numbers, so a simulation decides the back-offs too.
      seed: access?.systemId,
      inheritsPreloads,
      breakpointMs: access?.breakpointMs,
      time: connection && onDemand.simulatedTimeOf(connection.options),
    })
    const system = make(parts)
    system.thread.onClose(async () => {
      system.#isReleased = true
    })
    system.thread.onHandlerError = connection?.onHandlerError
    if (stateDir !== undefined) system.#partitionsOnDisk = new Map()
    if (connection !== undefined) onDemand.connectMainThread(system.thread, connection)
    // Without a registration, a system loads no code for metrics.
    if (OPENTELEMETRY in globalThis) {
      const end = onDemand.reportSystemMetrics(() => system.inspectActors({ top: 0 }))
      system.thread.onClose(async () => end())
    }
    return system
  }

  /** With the option `console`: the address of the system's page, with its token. */
  get consoleUrl(): string | undefined {
    return this.#page?.url
  }

  /** The system ends that server when it closes. */
  protected showAt(page: SystemPage): void {
    this.#page = page
  }

  /** The client of the main thread, for the system's page. */
  protected async client(): Promise<Client> {
    return await onDemand.clientOf(this.thread)
  }

  /** The view without its programs, so that no broker is asked. */
  protected inspectActors(options: InspectOptions): Promise<ActorSystemView> {
    return super.inspect(options)
  }

  /**
   * Joins the consumer group of a processor or a kind of entity, and runs an actor for each partition that the group
   * assigns to this system.
   * Resolves after the first assignment.
   */
  run<Key, Result, ListedKey = unknown>(
    definition: ProcessorDefinition<Key, Result, ListedKey>,
  ): Promise<RunningProcessor & ProcessorReader<Key, Result, ListedKey>>
  run(definition: RunnableDefinition): Promise<RunningProcessor>
  async run(definition: RunnableDefinition | ProcessorDefinition): Promise<RunningProcessor> {
    this.checkOpen()
    if (definition?.program === undefined)
      throw invalid('run() takes a definition, as entity(), workflow() or processor() returns it.')
    const { name } = definition
    if (this.#members.has(name)) throw invalid(`'${name}' runs in this system already.`)
    this.checkServices(definition)
    const member = new onDemand.Member(definition, {
      system: this,
      thread: this.thread,
      report: (event) => this.emit(event),
      watchImport: (listener) => this.watchImport(definition, listener),
      divided: (partitions) => this.#checkOpenFiles(name, partitions),
      closed: () => {
        this.#members.delete(name)
        this.#partitionsOnDisk?.delete(name)
      },
    })
    this.#members.set(name, member)
    await member.start()
    return 'processor' in definition ? Object.assign(member, this.processor(definition)) : member
  }

  /**
   * A view of the threads, definitions, pools, top actors and programs. It answers while a worker thread is blocked or
   * the brokers are down. The system is ready only if each of its programs is.
   *
   * @example
   * ```ts
   * await using system = await System.start()
   * const { isReady, actors } = await system.inspect({ by: 'waiting', top: 5 })
   * ```
   */
  override async inspect(options: InspectOptions = {}): Promise<SystemView> {
    const [view, programs] = await Promise.all([
      super.inspect(options),
      Promise.all([...this.#members.values()].map((member) => member.inspect())),
    ])
    const unready = programs.find(({ isReady }) => !isReady)
    if (!view.isReady || unready === undefined) return { ...view, programs }
    const reason = `The ${unready.kind} '${unready.name}' is not ready. ${unready.reason}`
    return { ...view, programs, isReady: false, reason }
  }

  #checkOpenFiles(name: string, partitions: number): void {
    const counts = this.#partitionsOnDisk?.set(name, partitions)
    const warning =
      counts && onDemand.openFilesWarning([...counts.values()].reduce((a, b) => a + b))
    if (warning === undefined) return
    this.#partitionsOnDisk = undefined
    process.emitWarning(warning, { type: 'ActorWarning', code: 'ACTORLOG_LOW_LIMIT' })
  }

  /** Reads the committed state of a processor, wherever it runs, and also if it does not. */
  processor<Key, Result, ListedKey = unknown>(
    definition: ProcessorDefinition<Key, Result, ListedKey>,
  ): ProcessorReader<Key, Result, ListedKey>
  processor(definition: ProcessorDefinition): ProcessorReader {
    if (definition?.processor === undefined)
      throw invalid('processor() of a system takes a definition, as processor() returns it.')
    const reader =
      this.#readers.get(definition) ?? new onDemand.StateReader(this.thread, definition.settings)
    this.#readers.set(definition, reader)
    return {
      get: async (key, options) => {
        this.checkOpen()
        return reader.get(key, options)
      },
      states: (options) => {
        this.checkOpen()
        return reader.states(options)
      },
    }
  }

  /** The entity with this id. This system need not run its kind. */
  entity<Messages>(definition: EntityDefinition<Messages>, id: string): EntityRef<Messages> {
    return onDemand.refOf(this.#openCaller(), definition, id)
  }

  /** The run of a workflow with this id, whether it was started or not. This system need not run the workflow. */
  workflow<Input, Result, Signals>(
    definition: WorkflowDefinition<Input, Result, Signals>,
    id: string,
  ): WorkflowRef<Input, Result, Signals> {
    return onDemand.workflowRefOf(this.thread, this.#openCaller(), definition, id)
  }

  /** The handlers and hooks that `close` lets finish may still call entities. */
  #openCaller(): Caller {
    if (this.#isReleased) this.checkOpen()
    this.#caller ??= onDemand.Caller.of(this.thread)
    return this.#caller
  }

  /** A page of the committed runs. No process needs to run the workflow. Each call reads its whole changelog. */
  async workflowRuns(
    definition: WorkflowDefinition<unknown, unknown, unknown>,
    options: {
      /** Only the runs with this status. */
      readonly status?: WorkflowStatus | undefined
      /** How many runs are left out at the beginning. Default 0. */
      readonly from?: number
      /** The most runs on the page. Default 100. */
      readonly limit?: number
    } = {},
  ): Promise<WorkflowRuns> {
    this.checkOpen()
    onDemand.checkRun(definition)
    checkKeys(options, ['status', 'from', 'limit'], 'workflowRuns()')
    const { status, from = 0, limit = 100 } = options
    if (status !== undefined && !onDemand.STATUSES.includes(status))
      throw invalid(`'status' takes one of ${onDemand.STATUSES.join(', ')}.`)
    checkInteger(from, 'from', 0)
    checkInteger(limit, 'limit', 0)
    const client = await onDemand.clientOf(this.thread)
    await onDemand.prepareKind(client, definition.entity)
    return await onDemand.listWorkflowRuns(client, definition.workflow, { status, from, limit })
  }

  /**
   * Replays each open run against this code, and tells which would be held. It runs no step and writes nothing, so it
   * can check a release before that runs anywhere.
   */
  async checkWorkflow(
    definition: WorkflowDefinition<unknown, unknown, unknown>,
    options: WorkflowCheckOptions = {},
  ): Promise<WorkflowCheck> {
    this.checkOpen()
    return await onDemand.checkWorkflow(await onDemand.clientOf(this.thread), definition, options)
  }

  /**
   * Accepts differences that `checkWorkflow` has found with this code, in all runs that have them. Those runs are not
   * held when the code is deployed. `differences` has the ids from the check. The earlier code may still be running.
   */
  async acceptWorkflow(
    definition: WorkflowDefinition<unknown, unknown, unknown>,
    differences: readonly string[],
    options: CallOptions = {},
  ): Promise<WorkflowAcceptance> {
    this.checkOpen()
    const client = await onDemand.clientOf(this.thread)
    return await onDemand.acceptWorkflow(client, definition, differences, options)
  }

  /**
   * A page of the ids that have a committed state, timer or waiting message. No process needs to run the kind. Each
   * call reads the kind's whole changelog.
   */
  async entityIds(
    definition: EntityDefinition,
    options: EntityIdOptions = {},
  ): Promise<EntityIdPage> {
    this.checkOpen()
    if (definition?.entity === undefined)
      throw invalid('entityIds() takes a definition, as entity() returns it.')
    const client = await onDemand.clientOf(this.thread)
    await onDemand.prepareKind(client, definition.entity)
    return await onDemand.listEntityIds(client, definition.name, options)
  }

  /**
   * Lets the actors finish the messages they have, as long as one finishes every 5 s. Entities and processors finish
   * their running handlers within their `stopTimeout`. Then it runs the hooks `stop` in turns, and ends the threads.
   * What is unfinished is dropped. A second call waits for the first; if it has a `timeout`, it shortens the wait.
   */
  override async close(
    options: {
      /** A hard limit for the work in progress, and again for the hooks. `Infinity` waits for all messages. */
      readonly timeout?: Duration
    } = {},
  ): Promise<void> {
    await super.close(options)
    await this.#page?.close()
  }

  protected override get defaultCloseTimeoutMs(): number {
    const wanted = [...this.#members.values()].map(({ stopTimeoutMs }) => stopTimeoutMs)
    return Math.max(super.defaultCloseTimeoutMs, Math.max(...wanted) + LEAVE_MS_MAX)
  }

  protected override async flushTells(): Promise<void> {
    if (this.#caller?.hasTells === true) await this.#caller.drain(DRAIN_MS)
  }

  protected override async quiesce(timeoutMs: number): Promise<void> {
    if (this.#members.size === 0) return this.#caller?.drain(DRAIN_MS)
    const { clock } = onDemand.doorsOfThread(this.thread)
    const leaveMs = Math.min(timeoutMs / 5, LEAVE_MS_MAX)
    const endsAt = clock.now() + timeoutMs - leaveMs
    await this.#caller?.drain(Math.min(DRAIN_MS, timeoutMs / 2))
    await onDemand.Member.closeAll([...this.#members.values()], Math.max(0, endsAt - clock.now()))
    await this.#caller?.drain(Math.min(REPLIES_MS, leaveMs / 2))
  }
}

/** Creates the directory, and returns its absolute path. */
function prepareDirectory(given: string | URL): string {
  if (given === '' || (typeof given !== 'string' && !(given instanceof URL)))
    throw invalid("'stateDir' takes the path of a directory.")
  try {
    const path = resolve(typeof given === 'string' ? given : fileURLToPath(given))
    mkdirSync(path, { recursive: true })
    accessSync(path, constants.W_OK)
    return path
  } catch (error) {
    throw invalid(`'stateDir' cannot be used: ${messageOf(error)}`)
  }
}
