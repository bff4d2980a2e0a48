// What an operator does to the processes of a service: clean restarts, upgrades and rollbacks, a downtime, a quota.
//
//   trouble: a step now and then ──▶ hold: a last restart under load, to the old code ──▶ probe ──▶ the new code
//
// The last restart meets no fault, so every run with deployments has stops that C96 can judge.
import { sometimes } from '@actorlog/assert'
import type { ParamRange } from '@actorlog/chaos/faults'
import { pick } from '@actorlog/chaos/plan'
import type { Client } from '@actorlog/client'
import { messageOf } from '@actorlog/runtime/actors'
import type { StatefulSystem } from '@actorlog/stateful-system'
import { checkStops, type HandlerRun, type ProcessLife } from '../checkers/c96-clean-stop.ts'
import type { LibraryStage, Violation } from '../library-workload.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import { choice, expiryMsOf, FLAG } from './choices.ts'

/** The parameters of a workload that is deployed. */
export type DeploymentParams = {
  /** 'restarts': clean stops, one process at a time. 'versions': each also changes the code, forward or back. */
  readonly deploys: string
  /** All processes stop for longer than any timer of the workload. */
  readonly downtime: boolean
  readonly quota: string
}

/** Listed after a workload's other parameters, which known seeds then draw as before. */
export const DEPLOYMENT: { readonly [Name in keyof DeploymentParams]: ParamRange } = {
  deploys: choice('none', 'restarts', 'versions', 'versions'),
  downtime: FLAG,
  quota: choice('none', 'none', 'none', 'tight'),
}

export const OLD = 1
export const NEW = 2
/** For `close`, and for the partitions that a rebalance takes away. A commit can take 6 s. */
export const STOP_MS = 25_000

const STEP_EVERY_SECONDS = 3
const DOWNTIME_MS = { min: 8_000, max: 20_000 }
const RESTART_MS = 100
const LOOK_MS = 100
/** A stop waits this long for a handler to begin, whose outside call then takes the second time. */
const HANDLER_WAIT_MS = 1_000
const OUTSIDE_CALL_MS = 1_500
/** For each operation: a downtime leaves more than one transaction's timeout of writing. */
const QUOTA_BYTES = 3_000
const PADDING = ' '.repeat(2_500)
/** During a stop, a failure is a warning and no `actorFailed`. */
const FAILED_IN_STOP = /has stopped before .* It has failed: /

/** The code that a process runs, and its way to the world outside. */
export interface Release {
  readonly version: number
  /** Ends each output; under a quota it is long. */
  readonly padding: string
  /** Notes a run of a handler. Gives a promise if the call takes time. */
  outsideCall(name: string, key?: string): Promise<void> | undefined
}

/** What a deployment needs of its workload. */
export interface Deployed<Parts> {
  readonly members: number
  readonly rate: number
  start(client: Client, process: SimProcess, release: Release): Promise<Parts>
  /** Called in a downtime, which lasts at least until the result returns true. */
  whileDown?(): () => boolean
}

/** Yields the conditions that it waits for. */
type Steps = Generator<() => boolean, void, void>

/** The processes of one workload. */
export class Deployment<Parts extends { readonly system: StatefulSystem }> {
  readonly members: readonly Service<Parts>[]
  /** When a process last stopped or started after `finish`. */
  progressAtUs: number | undefined
  readonly #stage: LibraryStage
  readonly #params: DeploymentParams
  readonly #rate: number
  readonly #whileDown: Deployed<Parts>['whileDown']
  readonly #versions: number[]
  readonly #runs: HandlerRun[] = []
  readonly #lives = new Map<number, ProcessLife>()
  /** By process: begins the stop that waits for a handler. */
  readonly #stops = new Map<number, () => void>()
  #isBusy = false
  #isDown = false
  #ordinal = 0
  #heldAtUs: number | undefined
  #isFinished = false

  constructor(stage: LibraryStage, params: DeploymentParams, deployed: Deployed<Parts>) {
    const { members, rate } = deployed
    this.#stage = stage
    this.#params = params
    this.#rate = rate
    this.#whileDown = deployed.whileDown
    this.#versions = Array.from({ length: members }, () => OLD)
    const clientId = params.quota === 'none' ? undefined : `${stage.id}-member`
    this.members = this.#versions.map(
      (_, at) =>
        new Service(
          stage,
          (client, process) => this.#start(deployed, at, client, process),
          clientId,
        ),
    )
    if (clientId === undefined) return
    new Service(stage, async ({ admin }) => {
      await admin.alterQuotas({ clientId }, { producer_byte_rate: QUOTA_BYTES * rate })
      sometimes('deployment.quota')
    })
  }

  /** Whether it stops processes. If so, the workload leaves that to it. */
  get isActive(): boolean {
    return this.#params.deploys !== 'none' || this.#params.downtime
  }

  get isFinished(): boolean {
    return this.#isFinished
  }

  /** Now and then, an operation of the workload comes with a step. */
  operate(ordinal: number, isCalm: boolean): void {
    this.#ordinal = ordinal
    if (isCalm || this.#isBusy || !this.isActive) return
    const { deploys, downtime } = this.#params
    const random = this.#stage.random(`deploy/${ordinal}`)
    if (random.next() * STEP_EVERY_SECONDS * this.#rate >= 1) return
    const all = [...this.members.keys()]
    const downMs = DOWNTIME_MS.min + random.below(DOWNTIME_MS.max - DOWNTIME_MS.min)
    if (downtime && (deploys === 'none' || random.below(3) === 0))
      return this.#perform(this.#downtime(downMs))
    const [version = OLD] = this.#versions
    // Half of the upgrades end with their canary.
    if (deploys === 'versions' && version === OLD)
      return this.#perform(this.#roll(pick([all, [0]], random), NEW))
    this.#perform(this.#roll(all, OLD))
  }

  /**
   * Called once, when the cluster is healthy. `operate` is the load during the last restart; after it, the old code
   * runs until `isProbed`, which is asked again and again.
   */
  finish(operate: (ordinal: number) => void, isProbed: () => boolean): void {
    this.#heldAtUs = this.#stage.nowUs
    this.#finishWhenFree(operate, isProbed)
  }

  unsettled(): readonly string[] {
    return this.#isFinished ? [] : [`the deployment of ${this.#stage.id} does not end`]
  }

  /** `isJudged` leaves out the handlers that may run twice for a reason of their own. */
  check(isJudged: (name: string) => boolean = () => true): readonly Violation[] {
    return checkStops({
      runs: this.#runs.filter(({ name }) => isJudged(name)),
      lives: this.#lives,
      faultSpans: this.#stage.faultSpans,
      healthyAtUs: this.#heldAtUs ?? Number.POSITIVE_INFINITY,
      expiresProducers: expiryMsOf(this.#stage) < STOP_MS,
      isThrottled: this.#params.quota !== 'none',
    })
  }

  async #start(
    deployed: Deployed<Parts>,
    at: number,
    client: Client,
    process: SimProcess,
  ): Promise<Parts> {
    while (this.#isDown) await process.sleep(LOOK_MS)
    const life: ProcessLife = { failures: [] }
    this.#lives.set(process.id, life)
    process.onEnd(() => {
      life.endedAtUs = this.#stage.nowUs
    })
    const failed = (message: string): void =>
      void life.failures.push({ atUs: this.#stage.nowUs, message })
    process.onFailure((error) => failed(messageOf(error)))
    process.onWarning((message) => {
      if (FAILED_IN_STOP.test(message)) failed(message)
    })
    const version = this.#versions[at] ?? OLD
    if (this.isActive) process.tell(`starts with version ${version}`)
    return deployed.start(client, process, {
      version,
      padding: this.#params.quota === 'none' ? '' : PADDING,
      outsideCall: (name, key) => {
        if (!this.isActive) return undefined
        this.#runs.push({ name, key, process: process.id, atUs: this.#stage.nowUs })
        const stop = this.#stops.get(process.id)
        if (stop === undefined) return undefined
        sometimes('deployment.stoppedInHandler')
        stop()
        return process.sleep(OUTSIDE_CALL_MS)
      },
    })
  }

  #perform(steps: Steps): void {
    this.#isBusy = true
    const look = (isReady: () => boolean): void => {
      if (!isReady()) return void this.#stage.later(LOOK_MS, () => look(isReady))
      if (this.isActive && this.#heldAtUs !== undefined) this.progressAtUs = this.#stage.nowUs
      const { done, value } = steps.next()
      if (done) this.#isBusy = false
      else look(value)
    }
    look(() => true)
  }

  #finishWhenFree(operate: (ordinal: number) => void, isProbed: () => boolean): void {
    if (this.#isBusy) this.#stage.later(LOOK_MS, () => this.#finishWhenFree(operate, isProbed))
    else this.#perform(this.#lastSteps(operate, isProbed))
  }

  *#lastSteps(operate: (ordinal: number) => void, isProbed: () => boolean): Steps {
    const upgraded = [...this.members.keys()].filter((at) => this.#versions[at] === NEW)
    let isLoaded = this.#params.deploys !== 'none'
    const load = (): void => {
      if (!isLoaded) return
      operate(this.#ordinal + 1)
      this.#stage.later(1000 / this.#rate, load)
    }
    load()
    if (isLoaded) yield* this.#roll(upgraded.length > 0 ? upgraded : [0], OLD)
    isLoaded = false
    yield isProbed
    if (this.#params.deploys === 'versions') {
      this.#versions.fill(NEW)
      for (const member of this.members) member.restart()
      yield () => this.members.every(({ isStarted }) => isStarted)
    }
    this.#isFinished = true
  }

  *#roll(places: readonly number[], version: number): Steps {
    for (const [at, member] of this.members.entries()) {
      if (!places.includes(at)) continue
      const before = this.#versions[at] ?? OLD
      yield () => member.isStarted
      this.#versions[at] = version
      yield* this.#stop(member)
      yield () => member.isStarted
      if (version > before) sometimes('deployment.upgraded')
      if (version < before) sometimes('deployment.rolledBack')
      if (new Set(this.#versions).size > 1) sometimes('deployment.twoVersions')
    }
  }

  /** One after the other, so that no handler waits for an entity whose process has gone for long. */
  *#downtime(downMs: number): Steps {
    yield () => this.members.every(({ isStarted }) => isStarted)
    this.#isDown = true
    for (const member of this.members) yield* this.#stop(member)
    const isOver = this.#after(downMs)
    const isDone = this.#whileDown?.() ?? (() => true)
    yield () => isDone() && isOver()
    this.#isDown = false
    sometimes('deployment.downtime')
  }

  /** Closes the member's system, if possible while a handler runs, and ends its process. */
  *#stop(member: Service<Parts>): Steps {
    const { client } = member
    // A fault has killed it.
    if (client === undefined || !member.isStarted) return
    const stop = (): void => {
      if (!this.#stops.delete(client) || member.client !== client) return
      member.use(async ({ system }, process) => {
        process.tell('begins a clean stop')
        await system.close({ timeout: STOP_MS })
        sometimes('deployment.stopped')
        const life = this.#lives.get(client)
        if (life !== undefined) life.isClean = true
        process.kill(RESTART_MS)
      })
    }
    this.#stops.set(client, stop)
    this.#stage.later(HANDLER_WAIT_MS, stop)
    yield () => member.client !== client
  }

  #after(ms: number): () => boolean {
    const atUs = this.#stage.nowUs + ms * 1000
    return () => this.#stage.nowUs >= atUs
  }
}
