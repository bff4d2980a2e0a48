// The check of a release: replays the open runs of a workflow against code that does not run yet. It only reads.
import type { CallOptions, Client } from '@actorlog/client'
import {
  checkInteger,
  checkKeys,
  codeOf,
  invalid,
  messageOf,
  traceHandler,
} from '@actorlog/runtime/actors'
import { sleep } from '../../cluster/thread-client.ts'
import { describeGivenTopic } from '../../cluster/topics.ts'
import { withinLimits } from '../../entity/tools/reading.ts'
import { summaryOf } from '../../messages/outcomes.ts'
import { namesOf } from '../../messages/topics.ts'
import { checkRun, type WorkflowDefinition } from '../../messages/workflow-tells.ts'
import { Changes } from '../decisions/changes.ts'
import { SCHEDULE_ID } from '../decisions/schedule.ts'
import { fit } from '../replay/fitting.ts'
import { checkReplayable } from '../replay/replay.ts'
import { SETTINGS, type WorkflowSettings } from '../settings.ts'
import { kindOfWorkflow } from '../store/kind.ts'
import { RunKeys } from '../store/records.ts'
import { type RunRecords, readRuns } from './open-runs.ts'
import { stateIn } from './stored-runs.ts'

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
  checkRun(definition)
  checkKeys(options, ['limit', 'onProgress', 'timeout', 'signal'], 'checkWorkflow()')
  const { workflow } = definition
  const { limit = 100, onProgress = () => {} } = options
  const settings: WorkflowSettings | undefined = Reflect.get(definition, SETTINGS)
  checkInteger(limit, 'limit', 0)
  if (typeof onProgress !== 'function') throw invalid("'onProgress' takes a function.")
  if (settings === undefined)
    throw invalid(`The workflow '${workflow}' is defined with an earlier release of actorlog.`)
  return await withinLimits(client, options, async (signal) => {
    const topic = namesOf(kindOfWorkflow(workflow)).changelog
    const partitions = await partitionsOf(client, topic)
    const counts = {
      partitions,
      partitionsDone: 0,
      checked: 0,
      held: 0,
      unchecked: 0,
      partlyChecked: 0,
    }
    const causes = new Map<string, { cause: string; count: number; ids: string[] }>()
    const soFar = (): WorkflowCheck => {
      const all = [...causes.values()].map((it) => ({ ...it, ids: it.ids.toSorted() }))
      return { workflow, ...counts, causes: all.sort((a, b) => b.count - a.count) }
    }
    for (let partition = 0; partition < partitions; partition++) {
      for await (const [id, records] of readRuns(client, { topic, partition }, bytesMax, signal)) {
        const found = await causeOf(settings, id, records, counts)
        if (found === undefined) continue
        if (found !== null) {
          const cause = causes.has(found) || causes.size < CAUSES_MAX ? found : OTHER_CAUSES
          const group = causes.get(cause) ?? { cause, count: 0, ids: [] }
          causes.set(cause, group)
          if (group.count++ < limit) group.ids.push(id)
          counts.held++
        }
        if (++counts.checked % RUNS_IN_A_ROW > 0) continue
        onProgress(soFar())
        await sleep(client.doors, 0)
        signal.throwIfAborted()
      }
      counts.partitionsDone++
      onProgress(soFar())
    }
    return soFar()
  })
}

/** Null if the code fits the run, and undefined if that is not open. */
async function causeOf(
  settings: WorkflowSettings,
  id: string,
  records: RunRecords,
  counts: { unchecked: number; partlyChecked: number },
): Promise<string | null | undefined> {
  const find = async (): Promise<string | null | undefined> => {
    const state = stateIn(records, settings.name, id)
    if (id === SCHEDULE_ID || state.status === 'notStarted' || state.endedAt !== null)
      return undefined
    const keys = new RunKeys(id)
    for (let number = 1; number <= state.entries; number++)
      if (!records.has(keys.entry(number)))
        return 'Compaction has removed records during the check: check again'
    const store = { get: (key: string) => records.get(key), range: () => [] }
    const idle = { now: 0, partition: 0, isAttempting: () => false, nextSequence: () => 0 }
    // The changes are never performed.
    const replayed = await fit(
      new Changes({ settings, id, state, store, reply: undefined, ...idle }),
    )
    const [first] = replayed.differences
    if (first !== undefined) return first.cause
    checkReplayable(replayed)
    if (replayed.unchecked.length > 0) counts.unchecked++
    if (replayed.entries.some(({ drawn }) => drawn === undefined)) counts.partlyChecked++
    return null
  }
  try {
    // A rejection that the function leaves unhandled holds no run, and must not end this process.
    const origin = { name: settings.name, id, handler: 'check', input: '' }
    return await (traceHandler({ report() {} }, origin, find) as ReturnType<typeof find>)
  } catch (error) {
    return summaryOf(messageOf(error))
  }
}

async function partitionsOf(client: Client, topic: string): Promise<number> {
  try {
    return (await describeGivenTopic(client, topic)).partitions
  } catch (error) {
    if (codeOf(error) === 'UNKNOWN_TOPIC_OR_PARTITION') return 0
    throw error
  }
}
