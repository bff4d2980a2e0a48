// Generated workflows whose code is edited in the middle of their runs. An operator takes batches of runs through:
//
//   start ──▶ accept ──▶ check ──▶ release ──▶ look ──▶ finish those that fit ──▶ roll back ──▶ finish the held ones
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { Client } from '@actorlog/client'
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import { type StatefulSystem, type WorkflowRef, workflow } from '@actorlog/stateful-system'
import {
  type Beliefs,
  checkKeys,
  checkReleases,
  LATE_MESSAGE,
  type ReleasedRun,
} from '../checkers/c99-workflow-releases.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { isVisible, type StoredRecord } from '../logs/committed-log.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import { startSystem } from './actor-system.ts'
import {
  choice,
  deposedLeader,
  KILLED_PROCESS,
  lostAnswers,
  PARTITIONS,
  PAUSED_PROCESS,
  PROCESSES,
  TRANSACTIONS_TOPIC,
} from './choices.ts'
import { type CodeHost, drawRun, runCode, runOther } from './release-programs.ts'

type ReleaseParams = {
  readonly rate: number
  readonly members: number
  readonly partitions: number
  readonly runs: number
  /** With 'removals', each release removes a call or a draw, and the operator accepts that. */
  readonly edits: 'any' | 'removals'
}

/** One thing that the operator does. It is repeated after an error or a crash, until it has succeeded. */
type Task = (system: StatefulSystem, process: SimProcess) => Promise<unknown>
/** Its part for one run. */
type Act = (
  run: ReleasedRun,
  ref: WorkflowRef<string | undefined, Beliefs>,
  process: SimProcess,
) => Promise<unknown>

const SESSION_MS = 6_000
const CALL_MS = 30_000
const ACCEPT_MS = 90_000
const LOOK_MS = 300
const STOP_MS = 1000
const SCHEDULE_MS = 10_000
const CLEAN_SHARE = 0.75
const FOREVER = Number.POSITIVE_INFINITY

export const workflowReleases: LibraryKind<ReleaseParams> = {
  name: 'workflow-releases',
  summary:
    'generated workflows whose code is edited, checked, released and rolled back during their runs',
  isOnlyByName: true,
  params: {
    rate: { type: 'number', min: 1, max: 1, mild: 1 },
    members: PROCESSES,
    partitions: PARTITIONS,
    runs: { type: 'number', min: 4, max: 16, mild: 8 },
    edits: choice('any', 'removals'),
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
  start: (stage, params) => new Releases(stage, params),
}

class Releases implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #params: ReleaseParams
  readonly #members: readonly Service<StatefulSystem>[]
  readonly #runs = new Map<string, ReleasedRun>()
  /** The runs whose step may end its pause. */
  readonly #freed = new Set<string>()
  readonly #tasks: [what: string, Task][] = []
  /** For the whole simulation, since an acceptance also covers the runs of later batches. */
  readonly #accepted: ReleasedRun['accepted']
  /** Who has got each key. */
  readonly #given = new Map<string, Set<string>>()
  /** The runs that a process which starts now has the edited code for. */
  #edited: ReadonlySet<string> = new Set()
  #doneAtUs = 0

  constructor(stage: LibraryStage, params: ReleaseParams) {
    this.#stage = stage
    this.#params = params
    const sends = stage.random('accepts').next() < 1 / 2 ? 'sends' : 'nothing'
    this.#accepted = params.edits === 'removals' ? 'removals' : sends
    const join = (client: Client, process: SimProcess) => this.#join(client, process)
    this.#members = Array.from({ length: params.members }, () => new Service(stage, join))
    void new Service(stage, async (client, process) => {
      const system = await startSystem(client, process, stage.caught)
      process.run(() => this.#work(system, process))
      return system
    })
  }

  /** On a slow cluster a task takes minutes, in which its runs get further one by one. */
  get progressAtUs(): number {
    const logs = this.#stage.logs(`entity.workflow.${this.#stage.id}.changelog`)
    // Not of the schedule's runs, which never stop coming.
    const isEntry = (it: StoredRecord): boolean =>
      isVisible(it) && it.key.includes('j:r') && it.key.includes('\0e')
    return Math.max(
      this.#doneAtUs,
      ...logs.map(({ records }) => records.findLast(isEntry)?.atUs ?? 0),
    )
  }

  operate(ordinal: number): void {
    if (this.#tasks.length > 0) return
    const random = this.#stage.random(`op/${ordinal}`)
    const runs = Array.from({ length: this.#params.runs }, (_, at) =>
      drawRun(`r${ordinal}-${at}`, random, this.#accepted),
    )
    for (const run of runs) this.#runs.set(run.id, run)
    const ids = new Set(runs.map(({ id }) => id))
    const each = (act: Act): Task => {
      const left = new Set(runs)
      return async (system, process) => {
        const definition = this.#define(new Set())
        const perform = async (run: ReleasedRun): Promise<void> => {
          await act(run, system.workflow(definition, run.id).with({ timeout: CALL_MS }), process)
          left.delete(run)
          this.#doneAtUs = this.#stage.nowUs
        }
        // All must have ended before the task is repeated.
        for (const it of await Promise.allSettled([...left].map(perform)))
          if (it.status === 'rejected') throw it.reason
      }
    }
    this.#tasks.push(
      ['start its runs', each((run, ref, process) => this.#start(run, ref, process))],
      ['accept differences', (system) => this.#accept(system, ids)],
      ['check the release', (system) => this.#check(system, runs, ids)],
      ['release', (_, process) => this.#deploy(ids, process, random.next() < CLEAN_SHARE)],
      ['see which runs are held', each((run, ref, process) => this.#look(run, ref, process))],
      ['finish the runs that fit', each(async (run, ref) => run.isHeld || this.#finish(run, ref))],
      ['roll back', (_, process) => this.#deploy(new Set(), process, random.next() < CLEAN_SHARE)],
      ['finish the held runs', each((run, ref) => this.#finish(run, ref))],
    )
  }

  unsettled(): readonly string[] {
    const { faultSpans, id } = this.#stage
    // A wrong clock puts the timers of a process beyond the end of the simulation.
    if (faultSpans.some(({ kind, where }) => kind.startsWith('T') && where.includes('client')))
      return []
    return this.#tasks.slice(0, 1).map(([what]) => `the operator of ${id} cannot ${what}`)
  }

  check(): readonly Violation[] {
    const { id, nowUs } = this.#stage
    const sent = new Map<string, [string, string][]>()
    for (const { records } of this.#stage.logs(`entity.workflow.${id}.inbox`))
      for (const { key, value } of records.filter(isVisible)) {
        // A cancellation has no value, so its target tells whose it is.
        const isCancel = value.includes('"cancel","args":[null]')
        const text = isCancel ? `"value":"${key.replace('.', ' ')} 1"` : value
        const [, run = '', tag = '', number] = /"value":"(r\S+) (t\d+) (\d)"/.exec(text) ?? []
        if (number !== undefined)
          sent.set(run, [...(sent.get(run) ?? []), [tag, `${key} ${number}`]])
      }
    return [
      ...checkReleases([...this.#runs.values()], sent, nowUs),
      ...checkKeys(this.#given, nowUs),
    ]
  }

  async #work(system: StatefulSystem, process: SimProcess): Promise<never> {
    for (; ; await process.sleep(LOOK_MS)) {
      const [what, task] = this.#tasks[0] ?? []
      if (task === undefined) continue
      try {
        await task(system, process)
        process.tell(`is done: ${what}`)
        this.#tasks.shift()
        this.#doneAtUs = this.#stage.nowUs
        this.#stage.ended('send', 'ok', 1)
      } catch (error) {
        process.tell(`cannot ${what} yet: ${messageOf(error)}`)
        this.#stage.caught(error)
      }
    }
  }

  /** Until the run is at its pause, and nothing else of it is open. */
  async #start(
    run: ReleasedRun,
    ref: WorkflowRef<string | undefined>,
    process: SimProcess,
  ): Promise<void> {
    await ref.start()
    for (const message of run.messages) {
      const keyed = ref.with({ idempotencyKey: message.tag })
      if (!message.isAsk) await keyed.signal('add', message)
      else run.seen.push([message.tag, await keyed.ask('add', message).then(String, refusalOf)])
    }
    for (; ; await process.sleep(LOOK_MS)) {
      const { waitingFor, progress } = await ref.status()
      const open = waitingFor.flatMap(({ type, name }) => (type === 'handler' ? [] : name))
      const { handled = 0 } = Object(progress)
      if (handled === run.messages.length && ['go', 'pause'].includes(`${open}`)) break
    }
    for (const [tag, end] of Object.entries(Object((await ref.status()).progress)))
      if (tag !== 'handled') run.seen.push([tag, `${end}`])
  }

  /** While the old code runs. */
  async #accept(system: StatefulSystem, ids: Set<string>): Promise<void> {
    if (this.#accepted === 'nothing') return
    const [definition, options] = [this.#define(ids), { timeout: ACCEPT_MS }]
    const { differences } = await system.checkWorkflow(definition, options)
    const harmless = differences.filter(
      ({ examples }) =>
        this.#accepted === 'removals' || /leaves \w+ out/.test(`${examples[0]?.detail}`),
    )
    const chosen = harmless.flatMap(({ id }) => id ?? [])
    // An acceptance of an earlier attempt may still be on its way, and this one is taken behind it.
    while (!(await system.acceptWorkflow(definition, chosen, options)).isTaken);
  }

  async #check(
    system: StatefulSystem,
    runs: readonly ReleasedRun[],
    ids: Set<string>,
  ): Promise<void> {
    const { causes } = await system.checkWorkflow(this.#define(ids), { timeout: CALL_MS })
    for (const run of runs) run.isPredicted = causes.some((it) => it.ids.includes(run.id))
  }

  /** All processes are replaced. Those that have not stopped cleanly by then are killed. */
  async #deploy(
    edited: ReadonlySet<string>,
    operator: SimProcess,
    isClean: boolean,
  ): Promise<void> {
    const old = this.#members.map(({ client }) => client)
    this.#edited = edited
    for (const member of isClean ? this.#members : [])
      member.use((system, process) => system.close().then(() => process.kill(0)))
    if (isClean) await operator.sleep(STOP_MS)
    for (const [at, member] of this.#members.entries())
      if (member.client === old[at]) member.restart()
  }

  /** Any message has the run replayed. The function has no receive for this one, so the status lists it. */
  async #look(
    run: ReleasedRun,
    ref: WorkflowRef<string | undefined>,
    process: SimProcess,
  ): Promise<void> {
    await ref.with({ idempotencyKey: 'look' }).signal('look')
    for (; ; await process.sleep(LOOK_MS)) {
      const { status, signals } = await ref.status()
      if (status !== 'held' && !signals.some(({ name }) => name === 'look')) continue
      run.isHeld = status === 'held'
      return
    }
  }

  async #finish(run: ReleasedRun, ref: WorkflowRef<string | undefined, Beliefs>): Promise<void> {
    if (run.result !== undefined) return
    if (run.codes[1].handler.added !== undefined)
      await ref.with({ idempotencyKey: LATE_MESSAGE.tag }).ask('add', LATE_MESSAGE)
    this.#freed.add(run.id)
    await ref.with({ idempotencyKey: 'go' }).signal('go')
    run.result = await ref.result().catch((error: unknown) => {
      if (!/ has failed: /.test(messageOf(error))) throw error
      return messageOf(error)
    })
  }

  #define(edited: ReadonlySet<string>): CodeHost['definition'] {
    const [runs, freed] = [this.#runs, this.#freed]
    const removes = this.#accepted === 'removals'
    const given = (key: string, owner: string): void =>
      void this.#given.set(key, (this.#given.get(key) ?? new Set()).add(owner))
    const definition: CodeHost['definition'] = workflow(this.#stage.id, {
      ...{ partitions: this.#params.partitions, sessionTimeout: SESSION_MS, keep: FOREVER },
      retry: { attempts: FOREVER, backoff: LOOK_MS },
      ...(removes && { startOn: ['note'], schedule: { interval: SCHEDULE_MS } }),
      async run(value: string | undefined): Promise<Beliefs> {
        const run = runs.get(this.id)
        if (run === undefined)
          return removes ? await runOther(this, value, { definition, given }) : {}
        return await runCode(this, run.codes[edited.has(run.id) ? 1 : 0], {
          definition,
          given,
          performed(tag, { key }, drawn) {
            run.keys.set(tag, (run.keys.get(tag) ?? new Set()).add(key))
            run.seen.push(...Object.entries(drawn))
          },
          async pause({ signal }) {
            while (!freed.has(run.id) && !signal.aborted)
              await new Promise((resolve) => setTimeout(resolve, LOOK_MS))
          },
        })
      },
    })
    return definition
  }

  async #join(client: Client, process: SimProcess): Promise<StatefulSystem> {
    const definition = this.#define(this.#edited)
    const system = await startSystem(client, process, (error) => {
      // Holds and refused signals are the subject here, and the judge reads them from the runs.
      if (!/waits for other code|The handler of the signal/.test(messageOf(error)))
        this.#stage.caught(error)
    })
    await system.run(definition)
    return system
  }
}

function refusalOf(error: unknown): string {
  const { name, code } = Object(Object(error).cause)
  if (codeOf(error) === 'ACTOR_FAILED' && name === 'RangeError') return code
  throw error
}
