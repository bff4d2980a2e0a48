// Accepts differences before they hold their runs. They are found either with the code of a release, which need not
// run yet, or by the processes that run the workflow.
import type { CallOptions, Client, Producer } from '@actorlog/client'
import { askEntities, partitionCount, type ToolAskOptions } from '@actorlog/entities/tools'
import { recordPartOf } from '@actorlog/io-node/byte-strings'
import { checkKeys, codeOf, invalid } from '@actorlog/runtime/actors'
import type { WorkflowDefinition } from '@actorlog/stateful-engine/messages'
import {
  type Acceptance,
  encodeCommand,
  namesOf,
  partitionOf,
} from '@actorlog/stateful-engine/messages'
import { describeGroup, withinLimits } from '@actorlog/stateful-engine/tools'
import { LATER_KEYS_MAX } from '../replay/acceptance.ts'
import { type Finding, PROBE, type Probed } from '../replay/findings.ts'
import type { WorkflowSettings } from '../settings.ts'
import { kindOfWorkflow } from '../store/kind.ts'
import { findingsOf, settingsOf } from './check.ts'
import { DifferenceList, type WorkflowDifference } from './difference-list.ts'
import { acceptWorkflowRuns, openRunIds } from './stored-runs.ts'

/** What `system.acceptWorkflow` has done. */
export interface WorkflowAcceptance {
  /** The ids of the runs that will go on with the code. */
  readonly accepted: readonly string[]
  /** The ids of the runs that the code would still hold, because they have a difference that was not accepted. */
  readonly refused: readonly string[]
  /** The differences that were accepted. */
  readonly differences: readonly WorkflowDifference[]
  /** The given ids that no open run has as a difference which can be accepted. */
  readonly unknown: readonly string[]
  /** False if some partition had no process to take the acceptance. It then waits in Kafka for the next process. */
  readonly isTaken: boolean
  /** How often an accepted difference of a run is missing in `differences`, which has a limit. @internal */
  readonly unlisted: number
  /** The open runs that no process has replayed. @internal */
  readonly unanswered: number
  /** The open runs whose process has not answered in time, and was told to accept what it finds. @internal */
  readonly deferred: number
}

/** What is to be accepted. */
export interface AcceptanceChoice {
  /** The code of a release. Without it, the processes that run the workflow replay the runs. */
  readonly definition?: WorkflowDefinition<unknown, unknown, unknown> | undefined
  /** Only this run. */
  readonly id?: string | undefined
  /** Only the differences with these ids. */
  readonly differences?: readonly string[] | undefined
}

/** How long a partition may give no answer, before it counts as having no process. */
const WAIT_MS = 3000
const PROBES_AT_ONCE = 200
const SENDS_AT_ONCE = 200
const PROBING = { message: 'status', args: [PROBE] }

/** `system.acceptWorkflow`. */
export function acceptWorkflow(
  client: Client,
  definition: WorkflowDefinition<unknown, unknown, unknown>,
  differences: readonly string[],
  options: CallOptions = {},
): Promise<WorkflowAcceptance> {
  settingsOf(definition)
  checkKeys(options, ['timeout', 'signal'], 'acceptWorkflow()')
  if (!Array.isArray(differences) || differences.some((it) => typeof it !== 'string'))
    throw invalid("acceptWorkflow() takes a list of ids, from the 'differences' of a check.")
  return acceptDifferences(client, definition.workflow, { definition, differences }, options)
}

/** Held runs go on too. An unknown workflow rejects with UNKNOWN_TOPIC_OR_PARTITION. */
export function acceptDifferences(
  client: Client,
  workflow: string,
  choice: AcceptanceChoice,
  { waitMs = WAIT_MS, ...options }: ToolAskOptions = {},
): Promise<WorkflowAcceptance> {
  const settings = choice.definition && settingsOf(choice.definition)
  return withinLimits(client, options, async (signal) => {
    const partitions = await partitionCount(client, kindOfWorkflow(workflow))
    await using producer = client.producer({ allowAutoTopicCreation: false })
    const place = { client, producer, workflow, partitions, waitMs, signal }
    const accepting = new Accepting(place, choice)
    await (settings === undefined ? accepting.askProcesses() : accepting.replayWith(settings))
    return await accepting.finish()
  })
}

interface Place {
  readonly client: Client
  readonly producer: Producer
  readonly workflow: string
  readonly partitions: number
  readonly waitMs: number
  readonly signal: AbortSignal
}

/** One acceptance, from the first run to the last. */
class Accepting {
  readonly #place: Place
  readonly #choice: AcceptanceChoice
  readonly #accepted = new Set<string>()
  readonly #refused = new Set<string>()
  readonly #list = new DifferenceList()
  readonly #unknown: Set<string>
  readonly #laterKeys = new Set<number>()
  readonly #unsent: { partition: number; key: string; value: string | Uint8Array }[] = []
  /** The partitions that have been sent an acceptance. */
  readonly #told = new Set<number>()
  #unanswered = 0
  #deferred = 0

  constructor(place: Place, choice: AcceptanceChoice) {
    this.#place = place
    this.#choice = choice
    this.#unknown = new Set(choice.differences)
  }

  async replayWith(settings: WorkflowSettings): Promise<void> {
    const { client, partitions, signal } = this.#place
    const only = this.#choice.id
    for (const partition of this.#chosenPartitions())
      for await (const [id, finding] of findingsOf(client, settings, partition, signal))
        if (id === (only ?? id)) await this.#decide(id, finding)
    if (only !== undefined || this.#laterKeys.size === 0) return
    for (let partition = 0; partition < partitions; partition++)
      await this.#tell(this.#idIn(partition), { laterKeys: [...this.#laterKeys] })
  }

  /** All partitions at once, so that silent processes are waited for together. */
  async askProcesses(): Promise<void> {
    const { client, workflow, signal } = this.#place
    const only = this.#choice.id
    const hasProcess = await this.#hasProcess()
    const ask = async (partition: number): Promise<void> => {
      const open = await openRunIds(client, workflow, partition, signal)
      const ids = open.filter((id) => id === (only ?? id))
      if (hasProcess) await this.#askProcess(partition, ids)
      else this.#unanswered += ids.length
    }
    await Promise.all(this.#chosenPartitions().map(ask))
  }

  async #askProcess(partition: number, ids: readonly string[]): Promise<void> {
    const ofCodeAt = this.#place.client.doors.clock.timestamp()
    const left = new Set(ids)
    for (let at = 0; at < ids.length && left.size === ids.length - at; at += PROBES_AT_ONCE) {
      const answers = await this.#probe(partition, ids.slice(at, at + PROBES_AT_ONCE))
      for (const [id, probed] of answers) {
        left.delete(id)
        if (probed.finding !== null) await this.#decide(id, probed.finding)
      }
    }
    this.#deferred += left.size
    for (const id of left) await this.#queue(id, { ofCodeAt, ids: this.#choice.differences })
  }

  /** False too while the group's coordinator is unavailable, so that holds can still be accepted. */
  async #hasProcess(): Promise<boolean> {
    const { client, workflow, signal } = this.#place
    const options = { signal, timeout: WAIT_MS }
    try {
      const group = await describeGroup(client, namesOf(kindOfWorkflow(workflow)).group, options)
      return (group?.members.length ?? 0) > 0
    } catch (error) {
      signal.throwIfAborted()
      // Without that right, the answers will tell.
      return codeOf(error) === 'GROUP_AUTHORIZATION_FAILED'
    }
  }

  async finish(): Promise<WorkflowAcceptance> {
    await this.#send()
    const taken = await Promise.all([...this.#told].map((it) => this.#isTakenIn(it)))
    const { definition, differences } = this.#choice
    if (definition === undefined && differences === undefined) await this.#acceptHolds()
    return {
      accepted: [...this.#accepted].sort(),
      refused: [...this.#refused].filter((id) => !this.#accepted.has(id)).sort(),
      differences: this.#list.all,
      unknown: [...this.#unknown],
      isTaken: taken.every(Boolean),
      unlisted: this.#list.unlisted,
      unanswered: this.#unanswered,
      deferred: this.#deferred,
    }
  }

  async #decide(id: string, { cause, differences, isAcceptable }: Finding): Promise<void> {
    const ids = this.#choice.differences
    const chosen = differences.filter((it) => ids?.includes(it.id) ?? true)
    if (!isAcceptable || chosen.length === 0) {
      if (cause !== undefined && (ids === undefined || chosen.length > 0)) this.#refused.add(id)
      return
    }
    for (const difference of chosen) {
      this.#list.add(id, difference, true)
      this.#unknown.delete(difference.id)
      for (const key of difference.laterKeys)
        if (this.#laterKeys.size < LATER_KEYS_MAX) this.#laterKeys.add(key)
    }
    const all = differences.filter((it) => it.isAccepted || chosen.includes(it))
    const outcome = all.length === differences.length ? this.#accepted : this.#refused
    outcome.add(id)
    await this.#tell(id, { ownKeys: all.flatMap(({ ownKeys }) => ownKeys) })
  }

  /** A hold has its own fingerprint, so it needs no process to answer. */
  async #acceptHolds(): Promise<void> {
    const { client, workflow, signal } = this.#place
    const options = { signal, except: this.#accepted }
    const holds = await acceptWorkflowRuns(client, workflow, this.#choice.id, options)
    for (const id of holds.accepted) this.#accepted.add(id)
    for (const id of holds.refused) this.#refused.add(id)
  }

  /** The inbox is taken in its order, so an answer shows that the acceptance was taken. */
  async #isTakenIn(partition: number): Promise<boolean> {
    const answers = await this.#probe(partition, [this.#idIn(partition)])
    return answers.size > 0
  }

  /** An id without an answer is left out. */
  async #probe(partition: number, ids: string[]): Promise<Map<string, Probed>> {
    const { client, workflow, waitMs, signal } = this.#place
    const place = { kind: kindOfWorkflow(workflow), partition }
    try {
      const answers = await askEntities(client, place, ids, PROBING, { waitMs, signal })
      return new Map([...answers].map(([id, answer]) => [id, answer as Probed]))
    } catch (error) {
      // A user who may not read the replies can still accept holds.
      if (codeOf(error) === 'TOPIC_AUTHORIZATION_FAILED') return new Map()
      throw error
    }
  }

  /** As `#queue`, and `finish` waits until the partition has taken it. */
  #tell(key: string, acceptance: Acceptance): Promise<void> {
    this.#told.add(partitionOf(key, this.#place.partitions))
    return this.#queue(key, acceptance)
  }

  async #queue(key: string, acceptance: Acceptance): Promise<void> {
    const partition = partitionOf(key, this.#place.partitions)
    const value = recordPartOf(encodeCommand({ command: 'retry', sequence: 0, acceptance }))
    if (this.#unsent.push({ partition, key, value }) >= SENDS_AT_ONCE) await this.#send()
  }

  async #send(): Promise<void> {
    const { producer, workflow, signal } = this.#place
    const records = this.#unsent.splice(0)
    const { inbox } = namesOf(kindOfWorkflow(workflow))
    if (records.length > 0) await producer.sendAll(inbox, records, { signal })
  }

  #chosenPartitions(): number[] {
    const { id } = this.#choice
    const { partitions } = this.#place
    return id === undefined ? [...Array(partitions).keys()] : [partitionOf(id, partitions)]
  }

  /** A partition takes only records whose key belongs to it. No run has this id. */
  #idIn(partition: number): string {
    for (let number = 0; ; number++) {
      const id = `actorlog.accept-${number}`
      if (partitionOf(id, this.#place.partitions) === partition) return id
    }
  }
}
