// Asks the brokers about the processors before a declared input, and waits until they have caught up.
import { isDeepStrictEqual } from 'node:util'
import { ActorlogError } from '@actorlog/client'
import { sleep } from '@actorlog/stateful-engine/cluster'
import type { NamedWay } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { catchUp, catchUpEntities, type Waiter } from '../groups/catch-up.ts'
import { readGroup, sumOf, type UpstreamGroup } from '../groups/upstream-group.ts'
import type { ProcessorSettings } from '../settings.ts'
import {
  type CaughtUp,
  earlierOf,
  type Frontiers,
  namesItsWriters,
  pendingOf,
  type Stage,
} from './stages.ts'
import { countPartitions, survey } from './survey.ts'
import type { WaitReports } from './wait-reports.ts'

/** During a wait, a declaration may change, and a stage may start or stop. */
const SURVEY_MS = 5000
const RETRY_MS = 1000

/** The tasks of a thread share an answer about a group, and so the count of partitions that has followed it. */
const counted = new WeakMap<UpstreamGroup, Promise<number>>()

/** For the writers of one input, or of all inputs of a task. */
export class EarlierStages {
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #way: NamedWay
  readonly #reports: WaitReports
  #known: { readonly at: number; readonly stages: readonly Stage[] } | undefined

  constructor(settings: ProcessorSettings, task: Task, way: NamedWay, reports: WaitReports) {
    this.#settings = settings
    this.#task = task
    this.#way = way
    this.#reports = reports
  }

  /** The stages that are known so far, and the writers, the furthest first. */
  get names(): string[] {
    return [
      ...new Set([...(this.#known?.stages ?? []).map(({ name }) => name), ...this.#way.names]),
    ]
  }

  /** The last commits of the writers themselves. Undefined while some stage is not known, or they prove nothing. */
  async readWriters(): Promise<{ stage: Stage; frontiers: Frontiers }[] | undefined> {
    const stages = await this.#stages(this.#settings.idleMs)
    const writers = stages?.filter(({ name }) => this.#way.names.includes(name))
    const read = writers?.map(async (stage) => {
      const group = await readGroup(this.#task.client, stage.name, this.#reports)
      // Counted after the commits, which say nothing about a partition that was added before them.
      const count = counted.get(group) ?? countPartitions(this.#task.client, stage.inputs)
      counted.set(group, count)
      return { stage: { ...stage, partitions: await count }, frontiers: group.frontiers }
    })
    const commits = read && (await Promise.all(read))
    const areNamed = commits?.every((it) =>
      namesItsWriters(it.stage.name, it.frontiers, this.#settings),
    )
    return areNamed ? commits : undefined
  }

  /**
   * Resolves when all that is in the first topics of the chain now has passed through every stage, except what is
   * pending. It waits for as long as that takes, also for a stage that has never run or may not be described.
   */
  async catchUp(): Promise<CaughtUp[]> {
    const { client, signal } = this.#task
    for (let ageMsMax = this.#settings.idleMs; ; ageMsMax = 0) {
      try {
        const stages = await this.#stages(ageMsMax)
        const chain = stages && (await this.#catchUpInTurn(stages))
        if (chain !== undefined) return chain
      } catch (error) {
        // Time stands still until the brokers answer.
        if (!(error instanceof ActorlogError)) throw error
      }
      await sleep(client.doors, Math.min(RETRY_MS, this.#settings.idleMs))
      signal.throwIfAborted()
    }
  }

  async #stages(ageMsMax: number): Promise<readonly Stage[] | undefined> {
    const { client } = this.#task
    const at = client.doors.clock.now()
    if (this.#known !== undefined && at - this.#known.at < ageMsMax) return this.#known.stages
    const found = await survey(client, this.#settings, this.#way.names)
    const { stages, missing } = found
    this.#reports.surveyed(found)
    this.#known = missing.length === 0 ? { at, stages } : undefined
    return this.#known?.stages
  }

  /** What a stage sends after its commit was read is either pending in that commit, or comes from a later record. */
  async #catchUpInTurn(stages: readonly Stage[]): Promise<CaughtUp[] | undefined> {
    const chain: CaughtUp[] = []
    const { owner, refused } = this.#reports
    const isVoid = async (): Promise<boolean> =>
      !isDeepStrictEqual(await this.#stages(SURVEY_MS), stages)
    const waiter: Waiter = { owner, refused, isVoid }
    for (const stage of stages) {
      const groups = await catchUp(this.#task, stage, {
        ...waiter,
        behind: (_, { offsets }) => this.#reports.behind(stage, sumOf(offsets)),
      })
      if (groups === undefined) return undefined
      this.#reports.caughtUp(stage)
      const { frontiers } = groups.last
      if (!namesItsWriters(stage.name, frontiers, this.#settings)) return undefined
      // A key that `keyBy` has failed on may have moved on to the repartition topic in between.
      const before = pendingOf(stage, groups.first.frontiers)
      const key = before?.kind === 'key' ? before : undefined
      chain.push({ stage, frontiers, pending: earlierOf(pendingOf(stage, frontiers), key) })
    }
    return (await catchUpEntities(this.#task, this.#way.entities, waiter)) ? chain : undefined
  }
}
