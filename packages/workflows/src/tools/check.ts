// The check of a release: replays the open runs of a workflow against code that does not run yet. It only reads.
import type { CallOptions, Client } from '@actorlog/client'
import { checkInteger, checkKeys, codeOf, invalid, messageOf } from '@actorlog/runtime/actors'
import { describeGivenTopic, sleep } from '@actorlog/stateful-engine/cluster'
import {
  checkRun,
  namesOf,
  summaryOf,
  type WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
import { withinLimits } from '@actorlog/stateful-engine/tools'
import { Changes } from '../decisions/changes.ts'
import { type Finding, findingOf, unfit } from '../replay/findings.ts'
import { SETTINGS, type WorkflowSettings } from '../settings.ts'
import { kindOfWorkflow } from '../store/kind.ts'
import { RunKeys, type RunState } from '../store/records.ts'
import { DifferenceList, type WorkflowDifference } from './difference-list.ts'
import { type RunRecords, readRuns } from './open-runs.ts'
import { isOpenRun, stateIn } from './stored-runs.ts'

/** How far a check has come, and at its end what it has found. */
export interface WorkflowCheck {
  /** The name of the workflow. */
  readonly workflow: string
  /** The partitions of the workflow. There are none if it has never run on this cluster. */
  readonly partitions: number
  /** Those that have been read. */
  readonly partitionsDone: number
  /** The open runs that were replayed. */
  readonly checked: number
  /** Those of them that this code would hold. */
  readonly held: number
  /** Those that go on only because their differences have been accepted. */
  readonly accepted: number
  /** Those that go on with a value which cannot be compared, as it differs in each replay. */
  readonly unchecked: number
  /** Those that go on with entries of an earlier release of actorlog, which has stored less to compare with. */
  readonly partlyChecked: number
  /** The held runs by their first difference, the most frequent first. */
  readonly causes: readonly {
    /** The difference, or the error that the code has thrown. */
    readonly cause: string
    /** The number of runs with this cause. */
    readonly count: number
    /** Their ids, up to `limit`. */
    readonly ids: readonly string[]
  }[]
  /** The differences of the held runs, the most frequent first. A run that cannot be accepted gives only its first. */
  readonly differences: readonly WorkflowDifference[]
}

/** Options of `system.checkWorkflow`. */
export interface WorkflowCheckOptions extends CallOptions {
  /** The most ids that are listed for each cause. Default 100. */
  readonly limit?: number
  /** Called after every few hundred runs, and after each partition. */
  readonly onProgress?: (soFar: WorkflowCheck) => void
}

const BYTES_MAX = 64 * 1024 * 1024
/** The text of an error may differ for each run. */
const CAUSES_MAX = 100
const OTHER_CAUSES = 'Other causes'
/** Replays await only promises, so after so many the thread gets a turn for its connections and signals. */
const RUNS_IN_A_ROW = 250

export async function checkWorkflow(
  client: Client,
  definition: WorkflowDefinition<unknown, unknown, unknown>,
  options: WorkflowCheckOptions = {},
  bytesMax: number = BYTES_MAX,
): Promise<WorkflowCheck> {
  const settings = settingsOf(definition)
  checkKeys(options, ['limit', 'onProgress', 'timeout', 'signal'], 'checkWorkflow()')
  const { workflow } = definition
  const { limit = 100, onProgress = () => {} } = options
  checkInteger(limit, 'limit', 0)
  if (typeof onProgress !== 'function') throw invalid("'onProgress' takes a function.")
  return await withinLimits(client, options, async (signal) => {
    const topic = namesOf(kindOfWorkflow(workflow)).changelog
    const partitions = await partitionsOf(client, topic)
    const counts = {
      partitions,
      partitionsDone: 0,
      checked: 0,
      held: 0,
      accepted: 0,
      unchecked: 0,
      partlyChecked: 0,
    }
    const causes = new Map<string, { cause: string; count: number; ids: string[] }>()
    const list = new DifferenceList()
    const soFar = (): WorkflowCheck => {
      const all = [...causes.values()].map((it) => ({ ...it, ids: it.ids.toSorted() }))
      all.sort((a, b) => b.count - a.count)
      return { workflow, ...counts, causes: all, differences: list.all }
    }
    for (let partition = 0; partition < partitions; partition++) {
      for await (const [id, finding] of findingsOf(client, settings, partition, signal, bytesMax)) {
        const { cause: found, differences, isAcceptable } = finding
        if (found === undefined) {
          if (differences.length > 0) counts.accepted++
          if (finding.isUnchecked) counts.unchecked++
          if (finding.isPartlyChecked) counts.partlyChecked++
        } else {
          const cause = causes.has(found) || causes.size < CAUSES_MAX ? found : OTHER_CAUSES
          const group = causes.get(cause) ?? { cause, count: 0, ids: [] }
          causes.set(cause, group)
          if (group.count++ < limit) group.ids.push(id)
          for (const it of differences) if (!it.isAccepted) list.add(id, it, isAcceptable)
          counts.held++
        }
        if (++counts.checked % RUNS_IN_A_ROW === 0) onProgress(soFar())
      }
      counts.partitionsDone++
      onProgress(soFar())
    }
    return soFar()
  })
}

export function settingsOf(
  definition: WorkflowDefinition<unknown, unknown, unknown>,
): WorkflowSettings {
  checkRun(definition)
  const settings: WorkflowSettings | undefined = Reflect.get(definition, SETTINGS)
  if (settings !== undefined) return settings
  throw invalid(
    `The workflow '${definition.workflow}' was not made by workflow() of this release of actorlog.`,
  )
}

/** Replays each open run of the partition. */
export async function* findingsOf(
  client: Client,
  settings: WorkflowSettings,
  partition: number,
  signal: AbortSignal,
  bytesMax: number = BYTES_MAX,
): AsyncGenerator<[id: string, Finding]> {
  const topic = namesOf(kindOfWorkflow(settings.name)).changelog
  let count = 0
  for await (const [id, records] of readRuns(client, { topic, partition }, bytesMax, signal)) {
    const finding = await findingIn(records, settings, id)
    if (finding === undefined) continue
    yield [id, finding]
    if (++count % RUNS_IN_A_ROW > 0) continue
    await sleep(client.doors, 0)
    signal.throwIfAborted()
  }
}

/** Undefined if the run is not open. */
async function findingIn(
  records: RunRecords,
  settings: WorkflowSettings,
  id: string,
): Promise<Finding | undefined> {
  let state: RunState
  try {
    state = stateIn(records, settings.name, id)
  } catch (error) {
    return unfit(summaryOf(messageOf(error)))
  }
  if (!isOpenRun(id, state)) return undefined
  const keys = new RunKeys(id)
  for (let number = 1; number <= state.entries; number++)
    if (!records.has(keys.entry(number)))
      return unfit('Compaction has removed records during the check: check again')
  const store = { get: (key: string) => records.get(key), range: () => [] }
  const idle = { now: 0, partition: 0, isAttempting: () => false, nextSequence: () => 0 }
  return await findingOf(new Changes({ settings, id, state, store, reply: undefined, ...idle }))
}

async function partitionsOf(client: Client, topic: string): Promise<number> {
  try {
    return (await describeGivenTopic(client, topic)).partitions
  } catch (error) {
    if (codeOf(error) === 'UNKNOWN_TOPIC_OR_PARTITION') return 0
    throw error
  }
}
