// Generated workflows in processes that come and go, and two further processes that start, signal and cancel them.
import { OFFSETS_TOPIC, pick } from '@actorlog/chaos/plan'
import type { Client } from '@actorlog/client'
import type { Random } from '@actorlog/ports'
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import { entity, type System, workflow } from '@actorlog/streams'
import {
  checkWorkflows,
  type StartedRun,
  type StepCall,
  storedIn,
  workflowRuns,
} from '../checkers/c98-workflow-runs.ts'
import { ATTEMPTS, failureText, type Program, stepText } from '../checkers/workflow-model.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { isVisible } from '../logs/committed-log.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import { startSystem } from './actor-system.ts'
import {
  deposedLeader,
  KILLED_PROCESS,
  lostAnswers,
  PARTITIONS,
  PAUSED_PROCESS,
  PROCESSES,
  TRANSACTIONS_TOPIC,
} from './choices.ts'
import { drawProgram, type ProgramHost, runProgram, WAIT_MS_MAX } from './workflow-programs.ts'

type WorkflowParams = {
  readonly rate: number
  readonly members: number
  readonly partitions: number
  readonly concurrency: number
}

const CALLERS = 2
const SESSION_MS = 6_000
const CALL_MS = 8_000
const DOWN_MS_MAX = 5_000
const RATES = { close: 0.04, twice: 0.2, cancel: 0.2, signal: 0.7, early: 0.3 }

export const workflows: LibraryKind<WorkflowParams> = {
  name: 'workflows',
  summary: 'generated workflows with parallel steps, races, signals, children and cancellation',
  isOnlyByName: true,
  params: {
    rate: { type: 'number', min: 1, max: 2, mild: 1 },
    members: PROCESSES,
    partitions: PARTITIONS,
    concurrency: { type: 'number', min: 3, max: 30, mild: 30 },
  },
  calls: {
    often: ['Produce', 'EndTxn', 'Fetch', 'TxnOffsetCommit', 'Heartbeat'],
    seldom: ['InitProducerId', 'FindCoordinator', 'JoinGroup', 'SyncGroup', 'ListOffsets'],
  },
  stateTopics: [TRANSACTIONS_TOPIC, OFFSETS_TOPIC],
  topics: () => [],
  aimedFaults: (id) => [
    deposedLeader(`entity.workflow.${id}.changelog`),
    lostAnswers('EndTxn'),
    lostAnswers('Produce'),
    KILLED_PROCESS,
    PAUSED_PROCESS,
  ],
  start: (stage, params) => new Workflows(stage, params),
}

class Workflows implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #params: WorkflowParams
  readonly #members: readonly Service<System>[]
  readonly #callers: readonly Service<System>[]
  readonly #runs: StartedRun[] = []
  readonly #calls = new Map<string, StepCall[]>()
  readonly #holds: Violation[] = []

  constructor(stage: LibraryStage, params: WorkflowParams) {
    this.#stage = stage
    this.#params = params
    const join = (client: Client, process: SimProcess) => this.#join(client, process)
    const call = (client: Client, process: SimProcess) => startSystem(client, process, stage.caught)
    this.#members = Array.from({ length: params.members }, () => new Service(stage, join))
    this.#callers = Array.from({ length: CALLERS }, () => new Service(stage, call))
  }

  get progressAtUs(): number {
    // Callers that ask again for a result write too, so only journals count.
    const lastAtUs = this.#changelog.map(
      ({ records }) => records.findLast((it) => isVisible(it) && it.key.includes('\0e'))?.atUs ?? 0,
    )
    return Math.max(0, ...lastAtUs)
  }

  get #changelog(): ReturnType<LibraryStage['logs']> {
    return this.#stage.logs(`entity.workflow.${this.#stage.id}.changelog`)
  }

  operate(ordinal: number, isCalm: boolean): void {
    const random = this.#stage.random(`op/${ordinal}`)
    const [program, signals] = drawProgram(random)
    const flags = { isAcknowledged: false, isCancelled: false }
    const run: StartedRun = {
      id: `r${ordinal}`,
      program,
      ...flags,
      signals: new Map(),
      results: [],
    }
    this.#runs.push(run)
    pick(this.#callers, random).use((system, process) =>
      this.#drive(system, process, run, signals, random),
    )
    if (isCalm || random.next() >= RATES.close) return
    pick(this.#members, random).use(async (system, process) => {
      await system.close()
      process.kill(DOWN_MS_MAX * random.next())
    })
  }

  unsettled(): readonly string[] {
    // A wrong clock puts the timers of a run beyond the end of the simulation.
    const { faultSpans } = this.#stage
    if (faultSpans.some(({ kind, where }) => kind.startsWith('T') && where.includes('client')))
      return []
    const stored = storedIn(this.#changelog)
    const open = this.#runs.find(({ id, isAcknowledged }) => {
      const isStarted = isAcknowledged || stored.has(`j:${id}\0i`)
      return isStarted && !stored.has(`j:${id}\0r`)
    })
    if (open !== undefined) return [`the run ${open.id} of ${this.#stage.id} does not end`]
    const isCalling = this.#callers.some(({ calls }) => calls > 0)
    return isCalling ? [`a caller of ${this.#stage.id} gets no result`] : []
  }

  check(): readonly Violation[] {
    const { id, nowUs: atUs } = this.#stage
    const asks = new Map<string, number>()
    for (const [key, { value }] of storedIn(this.#stage.logs(`entity.${id}.changelog`)))
      if (key.startsWith('s:')) asks.set(key.slice(2), JSON.parse(value).count)
    const stored = storedIn(this.#changelog)
    const found = checkWorkflows({ runs: this.#runs, calls: this.#calls, asks, stored, atUs })
    return [...this.#holds, ...found]
  }

  #define(processAtUs: number) {
    const { id: name } = this.#stage
    const { partitions, concurrency } = this.#params
    const common = { partitions, sessionTimeout: SESSION_MS }
    const counter = entity(name, {
      ...common,
      state: () => ({ count: 0 }),
      on: { add: (state) => ++state.count },
    })
    const definition = workflow(name, {
      ...{ ...common, concurrency, keep: Number.POSITIVE_INFINITY, retry: { attempts: ATTEMPTS } },
      run(program: Program): Promise<string> {
        return runProgram(this, host, program, '')
      },
    })
    const host: ProgramHost = {
      definition,
      perform: async (id, leaf, input, { key, attempt, entity }) => {
        const step = `${id} ${leaf.name}`
        const call = { input, key, atUs: this.#stage.nowUs, processAtUs }
        this.#calls.set(step, [...(this.#calls.get(step) ?? []), call])
        if (leaf.asks) await entity(counter, step).ask.add()
        if (leaf.ms > 0) await new Promise((resolve) => setTimeout(resolve, leaf.ms))
        if (attempt <= leaf.failures) throw new Error(failureText(leaf.name))
        return stepText(leaf.name, input)
      },
    }
    return { counter, definition }
  }

  async #join(client: Client, process: SimProcess): Promise<System> {
    const stage = this.#stage
    const { counter, definition } = this.#define(stage.nowUs)
    const system = await startSystem(client, process, (error) => {
      const sentence = messageOf(error)
      if (!sentence.includes('waits for other code')) stage.caught(error)
      else this.#holds.push({ checker: workflowRuns, sentence, atUs: stage.nowUs })
    })
    await Promise.all([system.run(counter), system.run(definition)])
    return system
  }

  async #drive(
    system: System,
    process: SimProcess,
    run: StartedRun,
    signals: readonly string[],
    random: Random,
  ): Promise<void> {
    const stage = this.#stage
    const ref = system.workflow(this.#define(0).definition, run.id)
    const limited = ref.with({ timeout: CALL_MS })
    const told = async (what: string, tell: Promise<void>): Promise<boolean> => {
      const error = await tell.then(
        () => undefined,
        (it: unknown) => it,
      )
      if (error !== undefined) stage.caught(error)
      process.tell(`${what} ${run.id}: ${error === undefined ? 'done' : messageOf(error)}`)
      stage.ended('send', error === undefined ? 'ok' : 'info', Number(error === undefined))
      return error === undefined
    }
    const signal = async (name: string, isEarly: boolean): Promise<void> => {
      const sent = { value: `${name} of ${run.id}`, isEarly: false }
      run.signals.set(name, sent)
      sent.isEarly = (await told(`sends ${name} to`, limited.signal(name, sent.value))) && isEarly
    }
    const later = (act: () => Promise<unknown>): Promise<unknown> =>
      process.sleep(random.below(2 * WAIT_MS_MAX)).then(act)
    const sent = signals.filter(() => random.next() < RATES.signal)
    const early = sent.filter(() => random.next() < RATES.early)
    await Promise.all(early.map((name) => signal(name, true)))
    run.isAcknowledged = await told('starts', limited.start(run.program))
    const acts = sent.flatMap((name) =>
      early.includes(name) ? [] : later(() => signal(name, false)),
    )
    // Another program, which must not run.
    if (run.isAcknowledged && random.next() < RATES.twice)
      acts.push(later(() => told('starts again', limited.start(drawProgram(random)[0]))))
    run.isCancelled = random.next() < RATES.cancel
    if (run.isCancelled) acts.push(later(() => told('cancels', limited.cancel())))
    const threw = (error: unknown): void => {
      stage.caught(error)
      const isOwn = codeOf(error) === 'ACTOR_CANCELLED' || / has failed: /.test(messageOf(error))
      if (isOwn) run.results.push({ text: messageOf(error), isError: true })
    }
    if (run.isAcknowledged)
      acts.push(ref.result().then((text) => run.results.push({ text, isError: false }), threw))
    await Promise.all(acts)
  }
}
