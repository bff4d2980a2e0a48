// A bank of entities in processes that come and go, and two further processes that only call it.
import { OFFSETS_TOPIC, pick } from '@actorlog/chaos/plan'
import type { Client } from '@actorlog/client'
import type { Random } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/runtime/actors'
import { describeEntityKind, type StatefulSystem } from '@actorlog/stateful-system'
import { checkKeys } from '../checkers/c97-other-keys.ts'
import { checkFailingTells } from '../checkers/c100-failing-tells.ts'
import { checkEntities } from '../checkers/entity-checks.ts'
import {
  type Account,
  type Audit,
  type Call,
  carrying,
  type Order,
} from '../checkers/entity-evidence.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from '../library-workload.ts'
import { isVisible, lastNewValueAtUs, type StoredRecord } from '../logs/committed-log.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import { startSystem } from './actor-system.ts'
import { bank, THROWN } from './bank.ts'
import { BankOutages, type OutageParams } from './bank-outages.ts'
import { BankProbe, type Caller } from './bank-probe.ts'
import {
  choice,
  deposedLeader,
  expiryMsOf,
  FLAG,
  isSilent,
  KILLED_PROCESS,
  lostAnswers,
  PARTITIONS,
  PAUSED_PROCESS,
  PROCESSES,
  RATE,
  TRANSACTIONS_TOPIC,
} from './choices.ts'
import { DEPLOYMENT, Deployment, type DeploymentParams, OLD, type Release } from './deployment.ts'

type EntityParams = DeploymentParams &
  OutageParams & {
    readonly rate: number
    readonly accounts: number
    readonly members: number
    readonly partitions: number
    readonly concurrency: number
    /** Some handlers wait, or ask another account. */
    readonly isAsync: boolean
    /** The inbox also gets records that are no messages, and one entity a state that is too large. */
    readonly badRecords: boolean
    /** Most orders neither tell nor send, so most commits are single batches. */
    readonly fewOutputs: boolean
  }

const CALLERS = 2
const ASK_MS = 8_000
/** As long as V01 waits: on a slow network, a start, a recovery and two commits take 40 s. */
const AUDIT_ASK_MS = 60_000
const ATTEMPTS_MAX = 3
const DOWN_MS_MAX = 5_000
const TIMER_MS = { min: 50, max: 3_000 }
const SLEEP_MS_MAX = 400
/** A partition recognizes a retry for this long, whatever the brokers have forgotten. */
const REMEMBERS_MS = 3_600_000
const LOOK_MS = 500
/** Only a wrong clock sets a timer so far ahead; the run does not wait for it. */
const FAR_MS = 5_000
/** Of all operations. */
const RATES = {
  close: 0.015,
  throw: 0.1,
  tell: 0.2,
  key: 0.4,
  twice: 0.5,
  sleep: 0.2,
  noOutput: 0.8,
}
const KINDS = [
  'transfer',
  'transfer',
  'transfer',
  'after',
  'after',
  'every',
  'cancel',
  'poison',
] as const
const KINDS_WITHOUT_TELL = ['after', 'every', 'cancel'] as const

export const entities: LibraryKind<EntityParams> = {
  name: 'entities',
  summary:
    'a bank of entities with transfers, timers and dead letters, in processes that come and go',
  params: {
    rate: RATE,
    accounts: { type: 'number', min: 2, max: 8, mild: 3 },
    members: PROCESSES,
    partitions: PARTITIONS,
    // Below the number of accounts, messages are spilled.
    concurrency: { type: 'number', min: 1, max: 4, mild: 4 },
    isAsync: FLAG,
    ...DEPLOYMENT,
    badRecords: FLAG,
    fewOutputs: FLAG,
    outage: choice('none', 'none', 'short', 'short', 'short', 'long'),
    skips: FLAG,
  },
  calls: {
    often: ['Produce', 'EndTxn', 'Fetch', 'TxnOffsetCommit', 'Heartbeat'],
    seldom: ['InitProducerId', 'FindCoordinator', 'JoinGroup', 'SyncGroup', 'ListOffsets'],
  },
  stateTopics: [TRANSACTIONS_TOPIC, OFFSETS_TOPIC],
  topics: (id) => [{ name: `${id}-output`, partitions: 1, config: {} }],
  aimedFaults: (id) => [
    deposedLeader(`entity.${id}.changelog`),
    lostAnswers('EndTxn'),
    lostAnswers('Produce'),
    KILLED_PROCESS,
    PAUSED_PROCESS,
  ],
  trimmed: (id) => ({ topic: `entity.${id}.inbox`, writes: 'without-transaction' }),
  start: (stage, params) => new Banking(stage, params),
}

class Banking implements RunningLibraryWorkload {
  /** When fewer messages were left than ever before, the audit restarted the members, or they first answered. */
  #progressAtUs: number | undefined
  readonly #stage: LibraryStage
  readonly #params: EntityParams
  readonly #definition: ReturnType<typeof bank>
  readonly #accounts: readonly string[]
  readonly #deployment: Deployment<{ readonly system: StatefulSystem }>
  readonly #probe: BankProbe
  readonly #outages: BankOutages
  readonly #callers: readonly Service<Caller>[]
  readonly #calls: Call[] = []
  /** The errors of the dead letters that `system.watch` has reported. */
  readonly #reported: string[] = []
  /** Whether a member had ended before the audit replaced them all. */
  #hadEnded: boolean | undefined
  #waitsFor = 'has calls that do not end'
  #fewestLeft: number | undefined
  #hasAnswered = false
  #audit: Audit | undefined

  constructor(stage: LibraryStage, params: EntityParams) {
    this.#stage = stage
    this.#params = params
    this.#definition = this.#bank({ version: OLD, padding: '', outsideCall: () => undefined })
    this.#accounts = Array.from({ length: params.accounts }, (_, at) => `a${at}`)
    this.#deployment = new Deployment(stage, params, {
      ...params,
      start: async (client, process, release) => ({
        system: await this.#join(client, process, release),
      }),
      whileDown: () => this.#outages.skipStuck(),
    })
    const start = async (client: Client, process: SimProcess): Promise<Caller> => ({
      client,
      system: await startSystem(client, process, stage.caught),
    })
    this.#callers = Array.from({ length: CALLERS }, () => new Service(stage, start))
    this.#probe = new BankProbe(stage, params, this.#definition, this.#callers)
    this.#outages = new BankOutages(stage, params, this.#callers)
  }

  get progressAtUs(): number {
    const times = [this.#deployment, this.#probe, this.#outages].map((it) => it.progressAtUs)
    // While orders make further messages, their number need not fall.
    const orderAtUs = lastNewValueAtUs(this.#stage.logs(`${this.#stage.id}-output`))
    return Math.max(orderAtUs, this.#progressAtUs ?? 0, ...times.map((atUs) => atUs ?? 0))
  }

  operate(ordinal: number, isCalm: boolean): void {
    this.#deployment.operate(ordinal, isCalm)
    this.#probe.operate(ordinal)
    this.#outages.operate(ordinal, this.#definition)
    if (isSilent(this.#stage, ordinal, this.#params.rate)) return
    const random = this.#stage.random(`op/${ordinal}`)
    const order = this.#orderOf(ordinal, random)
    const isTell = order.kind !== 'ask' && random.next() < RATES.tell
    const hasKey = random.next() < RATES.key
    const isTwice = hasKey && random.next() < RATES.twice
    for (const caller of isTwice ? this.#callers : [pick(this.#callers, random)])
      caller.use(async ({ system }, process) => {
        // Only a key makes it safe to try again.
        for (let left = hasKey ? ATTEMPTS_MAX : 1; left > 0; left--) {
          const { outcome } = await this.#call(system, { order, isTell, hasKey }, process)
          if (outcome !== 'unknown') return
        }
      })
    if (isCalm || this.#deployment.isActive || random.next() >= RATES.close) return
    pick(this.#deployment.members, random).use(async ({ system }, process) => {
      await system.close()
      process.kill(DOWN_MS_MAX * random.next())
    })
  }

  hold(): void {
    this.#outages.hold()
    this.#deployment.finish(
      (ordinal) => this.operate(ordinal, true),
      () => this.#probe.look(),
    )
    this.#auditWhenIdle()
  }

  unsettled(): readonly string[] {
    const waitsFor = [...this.#probe.unanswered(), ...this.#deployment.unsettled()]
    if (waitsFor.length > 0) return waitsFor.slice(0, 1)
    const after = this.#hadEnded === undefined ? '' : ', restarted for its audit,'
    return this.#audit === undefined ? [`the bank ${this.#stage.id}${after} ${this.#waitsFor}`] : []
  }

  check(): readonly Violation[] {
    const inbox = this.#stage
      .logs(`entity.${this.#stage.id}.inbox`)
      .flatMap(({ records }) => records)
    // Without a key, each copy of a call in the inbox is a message of its own.
    const copied = this.#calls
      .filter(({ order, hasKey }) => !hasKey && carrying(order, inbox).length > 1)
      .map(({ order }) => `order ${order.number}`)
    const stopped = this.#probe.unanswered()
    return [
      ...checkKeys({ causes: this.#probe.causes, stopped, atUs: this.#stage.nowUs }),
      ...this.#deployment.check((name) => !copied.includes(name)),
      ...this.#checkAudit(),
      ...(this.#audit ? checkFailingTells(this.#outages.tells, this.#audit) : []),
    ]
  }

  #bank(release: Release): ReturnType<typeof bank> {
    const { partitions, concurrency } = this.#params
    return bank(this.#stage.id, partitions, concurrency, release, (it) => this.#outages.call(it))
  }

  #auditWhenIdle(): void {
    if (this.#audit !== undefined) return
    if (this.#deployment.isFinished && this.#callers.every(({ calls }) => calls === 0))
      this.#callers[0]?.use((caller, process) => this.#tryAudit(caller, process))
    this.#stage.later(LOOK_MS, () => this.#auditWhenIdle())
  }

  #checkAudit(): readonly Violation[] {
    const audit = this.#audit
    if (audit === undefined) return []
    // A request that a fault has delayed may still arrive after the audit.
    const recordsOf = (topic: string): StoredRecord[] =>
      this.#stage
        .logs(topic)
        .flatMap(({ records }) => records.filter((it) => isVisible(it) && it.atUs <= audit.atUs))
    return checkEntities({
      calls: this.#calls,
      audit,
      inbox: recordsOf(`entity.${this.#stage.id}.inbox`),
      expiryMs: Math.max(REMEMBERS_MS, expiryMsOf(this.#stage)),
      outputs: recordsOf(`${this.#stage.id}-output`),
      deadLetters: recordsOf(`entity.${this.#stage.id}.dead-letters`),
      reported: this.#hadEnded ? undefined : this.#reported,
      faultSpans: this.#stage.faultSpans,
    })
  }

  #orderOf(number: number, random: Random): Order {
    const { isAsync, deploys, fewOutputs } = this.#params
    const [account, to] = [pick(this.#accounts, random), pick(this.#accounts, random)]
    // Asks go in one direction, so they form no cycle. One to an account that waits for newer code would time out.
    const mayAsk = isAsync && account < to && deploys !== 'versions'
    const hasNoOutput = fewOutputs && random.next() < RATES.noOutput
    const kinds = hasNoOutput ? KINDS_WITHOUT_TELL : KINDS
    const kind = pick(mayAsk ? [...kinds, 'ask' as const] : kinds, random)
    return {
      ...{ number, account, to, kind, hasNoOutput },
      amount: 1 + random.below(100),
      ms: TIMER_MS.min + random.below(TIMER_MS.max - TIMER_MS.min),
      sleepMs: isAsync && random.next() < RATES.sleep ? 1 + random.below(SLEEP_MS_MAX) : 0,
      throws: random.next() < RATES.throw,
    }
  }

  async #call(
    system: StatefulSystem,
    given: Pick<Call, 'order' | 'isTell' | 'hasKey'>,
    process: SimProcess,
  ): Promise<Call> {
    const { order, isTell, hasKey } = given
    const call: Call = {
      ...given,
      calledAtUs: this.#stage.nowUs,
      calledAt: Date.now(),
      outcome: 'unknown',
    }
    this.#calls.push(call)
    const key = hasKey ? { idempotencyKey: `key-${order.number}` } : {}
    const ref = system.entity(this.#definition, order.account).with({ timeout: ASK_MS, ...key })
    let said = ''
    try {
      if (isTell) await ref.tell.perform(order)
      else call.reply = await ref.ask.perform(order)
      call.outcome = 'done'
    } catch (error) {
      this.#stage.caught(error)
      said = ` (${messageOf(error)})`
      const isRefused =
        error instanceof Error && 'outcome' in error && error.outcome === 'not-written'
      if (isRefused) call.outcome = said.includes("failed in 'perform'") ? 'threw' : 'refused'
    }
    call.endedAtUs = this.#stage.nowUs
    const how = `${isTell ? 'tells' : 'asks'} ${order.account}`
    process.tell(`${how} order ${order.number}, ${order.kind}: ${call.outcome}${said}`)
    if (call.outcome === 'done') this.#stage.ended('send', 'ok', 1)
    else this.#stage.ended('send', call.outcome === 'unknown' ? 'info' : 'fail')
    return call
  }

  /** The members that the faults have left must finish all work; then new ones must recover it. */
  async #tryAudit({ client, system }: Caller, process: SimProcess): Promise<void> {
    const readAll = async (): Promise<Map<string, Account>> => {
      const ids = [...this.#accounts, ...this.#outages.tells.map(({ id }) => id)]
      const read = ids.map(async (id): Promise<[string, Account]> => {
        const ref = system.entity(this.#definition, id).with({ timeout: AUDIT_ASK_MS })
        return [id, await ref.ask.read()]
      })
      return new Map(await Promise.all(read))
    }
    try {
      if (!(await this.#isIdle(client))) return
      if (this.#hadEnded === undefined) {
        this.#hadEnded = this.#deployment.members.some(({ endsUs }) => endsUs.length > 0)
        this.#progressAtUs = this.#stage.nowUs
        for (const member of this.#deployment.members) member.restart()
      }
      this.#waitsFor = 'does not answer'
      // The accounts are read one by one, so only two equal readings show one moment.
      const accounts = await readAll()
      if (!this.#hasAnswered) this.#progressAtUs = this.#stage.nowUs
      this.#hasAnswered = true
      // A commit can show in the replies before it shows in the changelog, where these reads still count as backlog.
      while (!(await this.#isIdle(client))) await process.sleep(LOOK_MS)
      const atUs = this.#stage.nowUs
      this.#waitsFor = 'keeps changing without a call'
      if (JSON.stringify([...accounts]) === JSON.stringify([...(await readAll())]))
        this.#audit = { accounts, atUs }
    } catch (error) {
      this.#stage.caught(error)
      this.#waitsFor = `cannot be read: ${messageOf(error)}`
    }
  }

  async #isIdle(client: Client): Promise<boolean> {
    const { backlog, waiting, nextTimerAt } = await describeEntityKind(client, this.#stage.id)
    if (backlog === null || waiting === null || nextTimerAt === null) return false
    const hasTimer =
      nextTimerAt !== undefined && nextTimerAt < client.doors.clock.timestamp() + FAR_MS
    const left = backlog + waiting
    // An ask from a handler takes several commits, so on a slow network a backlog outlasts any fixed time.
    if (left < (this.#fewestLeft ?? left)) this.#progressAtUs = this.#stage.nowUs
    this.#fewestLeft = Math.min(left, this.#fewestLeft ?? left)
    if (left > 0) this.#waitsFor = `does not handle ${left} messages`
    else if (hasTimer) this.#waitsFor = 'has a timer that does not end'
    return left === 0 && !hasTimer
  }

  async #join(client: Client, process: SimProcess, release: Release): Promise<StatefulSystem> {
    const system = await startSystem(client, process, (error) => {
      if (!messageOf(error).includes(THROWN)) this.#stage.caught(error)
    })
    system.watch((event) => {
      if (event.type === 'deadLetter' && 'error' in event)
        this.#reported.push(messageOf(event.error))
    })
    await system.run(this.#bank(release))
    return system
  }
}
