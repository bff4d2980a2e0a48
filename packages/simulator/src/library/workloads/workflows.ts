// Generated workflows in processes that come and go, and two further processes that start, signal and cancel them.
import { OFFSETS_TOPIC, pick } from '@actorlog/chaos/plan'
import type { Client } from '@actorlog/client'
import type { Random } from '@actorlog/io-interfaces'
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import { entity, type StatefulSystem, workflow } from '@actorlog/stateful-system'
import {
  checkWorkflows,
  missingSignal,
  type StartedRun,
  type StepCall,
  storedIn,
  workflowRuns,
} from '../checkers/c98-workflow-runs.ts'
import { ATTEMPTS, failureText, type Program, stepText } from '../checkers/workflow-model.ts'
import { type SentValue, tallyFaults } from '../checkers/workflow-tally.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { type CommittedLog, isVisible } from '../logs/committed-log.ts'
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
import { isOfSchedule, TALLY_ID, TALLY_SIGNALS, tallyOf } from './workflow-tally.ts'

type WorkflowParams = {
  readonly rate: number
  readonly members: number
  readonly partitions: number
  readonly concurrency: number
}

const CALLERS = 2
const SESSION_MS = 6_000
const CALL_MS = 8_000
const RELAY_MS = 100
const RECHECK_US = 500_000
/** On a slow cluster the runs take half an hour, and the changelogs grow with the time. */
const RECHECK_SHARE = 0.01
const DOWN_MS_MAX = 5_000
const RATES = { close: 0.04, twice: 0.2, cancel: 0.2, signal: 0.7, early: 0.3 }

export const workflows: LibraryKind<WorkflowParams> = {
  name: 'workflows',
  summary: 'generated workflows with parallel steps, races, signals, asks, children and schedules',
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

/**
 * When a partition has last taken messages that were stored before `beforeUs`. Its timers wait for them, which on a
 * slow cluster takes minutes. Later messages do not count, so a run that is stuck is still found.
 */
function backlogTakenAtUs({ records }: CommittedLog, beforeUs: number): number {
  const taken = records
    .filter((it) => isVisible(it) && it.key.startsWith('p:') && it.value !== '')
    .map(({ atUs, value }) => ({ atUs, storedUs: 1000 * Number(JSON.parse(value).time) }))
  // The inbox's times are by the wall clock. What was taken soonest shows how that relates to the simulation's.
  const shiftUs = taken.reduce((min, it) => Math.min(min, it.atUs - it.storedUs), Infinity)
  return taken.findLast(({ storedUs }) => storedUs + shiftUs < beforeUs)?.atUs ?? 0
}

class Workflows implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #params: WorkflowParams
  readonly #members: readonly Service<StatefulSystem>[]
  readonly #callers: readonly Service<StatefulSystem>[]
  readonly #runs: StartedRun[] = []
  readonly #calls = new Map<string, StepCall[]>()
  /** Stands for a table in which steps note what they have done. */
  readonly #booked = new Map<string, number>()
  readonly #sent = new Map<string, SentValue>()
  #operatedAtUs = 0
  /** When the tally was last seen to have grown. */
  #counted = { count: 0, atUs: 0 }
  #unsettled: { readonly what: readonly string[]; readonly atUs: number } = { what: [], atUs: 0 }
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
    const count = this.#tally()[1].filter((value) => !isOfSchedule(value)).length
    if (count > this.#counted.count) this.#counted = { count, atUs: this.#stage.nowUs }
    const atUs = Math.max(this.#counted.atUs, ...lastAtUs)
    return Math.max(atUs, ...this.#changelog.map((log) => backlogTakenAtUs(log, atUs)))
  }

  get #changelog(): ReturnType<LibraryStage['logs']> {
    return this.#stage.logs(`entity.workflow.${this.#stage.id}.changelog`)
  }

  get #tallyChangelog(): ReturnType<LibraryStage['logs']> {
    return this.#stage.logs(`entity.workflow.${this.#stage.id}.tally.changelog`)
  }

  /** A wrong clock puts the timers of a run beyond the end of the simulation. */
  get #hasWrongClock(): boolean {
    const { faultSpans } = this.#stage
    return faultSpans.some(({ kind, where }) => kind.startsWith('T') && where.includes('client'))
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
    this.#operatedAtUs = this.#stage.nowUs
    pick(this.#callers, random).use((system) => this.#count(system, ordinal))
    if (isCalm || random.next() >= RATES.close) return
    pick(this.#members, random).use(async (system, process) => {
      await system.close()
      process.kill(DOWN_MS_MAX * random.next())
    })
  }

  /** Asked fifty times a second, and an answer costs a read of the whole changelogs. */
  unsettled(): readonly string[] {
    const { nowUs } = this.#stage
    const { what, atUs } = this.#unsettled
    if (what.length === 0 || nowUs >= atUs + Math.max(RECHECK_US, atUs * RECHECK_SHARE))
      this.#unsettled = { what: this.#findUnsettled(), atUs: nowUs }
    return this.#unsettled.what
  }

  #findUnsettled(): readonly string[] {
    if (this.#hasWrongClock) return []
    const stored = storedIn(this.#changelog)
    const open = this.#runs.find(({ id, isAcknowledged }) => {
      const isStarted = isAcknowledged || stored.has(`j:${id}\0i`)
      return isStarted && !stored.has(`j:${id}\0r`)
    })
    if (open !== undefined) return [`the run ${open.id} of ${this.#stage.id} does not end`]
    const signal = missingSignal(this.#runs, stored)
    if (signal !== undefined) return [signal]
    const missing = this.#missingValue()
    if (missing !== undefined) return [`the tally of ${this.#stage.id} does not get '${missing}'`]
    const isCalling = this.#callers.some(({ calls }) => calls > 0)
    return isCalling ? [`a caller of ${this.#stage.id} gets no result`] : []
  }

  check(): readonly Violation[] {
    const { id, nowUs: atUs } = this.#stage
    const asks = new Map<string, number>()
    for (const [key, { value }] of storedIn(this.#stage.logs(`entity.${id}.changelog`)))
      if (key.startsWith('s:')) asks.set(key.slice(2), JSON.parse(value).count)
    const stored = storedIn(this.#changelog)
    const isSettled = !this.#hasWrongClock
    const evidence = { runs: this.#runs, calls: this.#calls, asks, stored, atUs, isSettled }
    const ofTally = tallyFaults(...this.#tally(), isSettled).map((what) => ({
      checker: workflowRuns,
      sentence: `the tally ${what}`,
      atUs,
    }))
    return [...this.#holds, ...checkWorkflows(evidence), ...ofTally]
  }

  /** What callers, runs and the schedule have sent to the tally, and what that has. */
  #tally(): [sent: Map<string, SentValue>, values: string[]] {
    const sent = new Map(this.#sent)
    const stored = storedIn(this.#tallyChangelog)
    // A caller's acknowledged start comes before its values, but the tally may be without one otherwise.
    const isStarted = stored.has(`j:${TALLY_ID}\0i`)
    for (const [key, { value, atUs }] of [...storedIn(this.#changelog), ...stored]) {
      const [, id] = /^j:(.*)\0e/.exec(key) ?? []
      if (id === undefined || !value.includes('"type":"send"')) continue
      // The schedule never stops.
      sent.set(id, {
        isAcknowledged: isStarted && (id.startsWith('r') || atUs < this.#operatedAtUs),
      })
    }
    return [sent, JSON.parse(stored.get(`s:${TALLY_ID}`)?.value ?? '{}').progress ?? []]
  }

  #missingValue(): string | undefined {
    const [sent, values] = this.#tally()
    return [...sent].find(([value, it]) => it.isAcknowledged && !values.includes(value))?.[0]
  }

  /** Sends values to the tally: as signals, as an ask, and through an entity's handler and its timer. */
  async #count(system: StatefulSystem, ordinal: number): Promise<void> {
    const { counter, tally } = this.#define(0)
    const limit = { timeout: CALL_MS }
    const run = system.workflow(tally, TALLY_ID).with(limit)
    const send = async (how: string, call: (value: string) => Promise<unknown>): Promise<void> => {
      const sent: SentValue = { isAcknowledged: false }
      this.#sent.set(`${how} ${ordinal}`, sent)
      const answer = await call(`${how} ${ordinal}`)
      Object.assign(sent, { isAcknowledged: true }, typeof answer === 'number' && { answer })
    }
    const ask = (value: string) => run.with({ idempotencyKey: value }).ask('add', value)
    try {
      await run.start([])
      await Promise.all([
        ...TALLY_SIGNALS.map((name) => send(name, (value) => run.signal(name, value))),
        send('ask', (value) => ask(value).then(() => ask(value))),
        send('timer', (value) => system.entity(counter, 'relay').with(limit).tell.relay(value)),
      ])
    } catch (error) {
      this.#stage.caught(error)
    }
  }

  #define(processAtUs: number) {
    const { id: name } = this.#stage
    const { partitions, concurrency } = this.#params
    const common = { partitions, sessionTimeout: SESSION_MS }
    const tally = tallyOf(`${name}.tally`, {
      sessionTimeout: SESSION_MS,
      keep: Number.POSITIVE_INFINITY,
    })
    const counter = entity(name, {
      ...common,
      state: () => ({ count: 0 }),
      on: {
        add: (state, _time?: number) => ++state.count,
        relay(_, value: string): void {
          this.after(RELAY_MS, 'send', value)
        },
        send(_, value: string): void {
          void this.workflow(tally, TALLY_ID).signal('add', value)
        },
      },
    })
    const definition = workflow(name, {
      ...{ ...common, concurrency, keep: Number.POSITIVE_INFINITY, retry: { attempts: ATTEMPTS } },
      async run(program: Program): Promise<string> {
        const drawn = `${Date.now()} ${Math.random()} ${crypto.randomUUID()}`
        const text = await runProgram(this, hostOf(drawn), program)
        void this.workflow(tally, TALLY_ID).signal('add', this.id)
        return text
      },
    })
    const hostOf = (drawn: string): ProgramHost => ({
      definition,
      perform: async (id, leaf, input, { key, attempt, entity, checkpoint, saveCheckpoint }) => {
        const step = `${id} ${leaf.name}`
        const call = { input, key, drawn, atUs: this.#stage.nowUs, processAtUs }
        this.#calls.set(step, [...(this.#calls.get(step) ?? []), call])
        // By keys, it goes on after what this process or another one is known to have booked.
        const first = leaf.resumes === 'keys' ? (this.#booked.get(step) ?? 0) : (checkpoint ?? 0)
        const count = attempt <= leaf.failures ? Math.min(attempt, leaf.asks) : leaf.asks
        for (let done = first; done < count; done++) {
          const idempotencyKey = leaf.resumes === 'keys' ? `${key}/${done}` : undefined
          const time = leaf.resumes === 'time' ? this.#stage.nowUs : 0
          await entity(counter, step).with({ idempotencyKey }).ask.add(time)
          this.#booked.set(step, done + 1)
          // In other places in each attempt, as one that saves by the clock does.
          if (leaf.resumes === 'checkpoint' && (done + attempt) % 2 === 0)
            await saveCheckpoint(done + 1)
        }
        if (leaf.ms > 0) await new Promise((resolve) => setTimeout(resolve, leaf.ms))
        if (attempt <= leaf.failures) throw new Error(failureText(leaf.name))
        return stepText(leaf.name, input)
      },
    })
    return { counter, definition, tally }
  }

  async #join(client: Client, process: SimProcess): Promise<StatefulSystem> {
    const stage = this.#stage
    const { counter, definition, tally } = this.#define(stage.nowUs)
    const system = await startSystem(client, process, (error) => {
      const sentence = messageOf(error)
      // The programs leave calls behind on purpose, and the judge reads the warnings from the runs.
      if (/^\S+\/r\d\S*: (The|After the) /.test(sentence)) return
      if (!/waits for other code|^\S+\.tally\/\S+: /.test(sentence)) stage.caught(error)
      else this.#holds.push({ checker: workflowRuns, sentence, atUs: stage.nowUs })
    })
    await Promise.all([system.run(counter), system.run(definition), system.run(tally)])
    return system
  }

  async #drive(
    system: StatefulSystem,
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
      const sent = { value: `${name} of ${run.id}`, isEarly: false, isAcknowledged: false }
      run.signals.set(name, sent)
      sent.isAcknowledged = await told(`sends ${name} to`, limited.signal(name, sent.value))
      sent.isEarly = sent.isAcknowledged && isEarly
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
