// What is committed of workflows, and a person's decisions about a run. For tools: it needs neither the workflow's code
// nor a process that runs it. An unknown workflow rejects with UNKNOWN_TOPIC_OR_PARTITION.
import type { CallOptions, Client, PartialOptions } from '@actorlog/client'
import { HELD, type Hold, holdKey, stateKey } from '@actorlog/entities/extension'
import { entityFailures, listEntityKinds, partitionCount } from '@actorlog/entities/tools'
import { recordPartOf, textIn } from '@actorlog/io-node/byte-strings'
import { invalid } from '@actorlog/runtime/actors'
import {
  KeptEntries,
  type PartitionRead,
  readChangelog,
  readPartitions,
} from '@actorlog/stateful-engine/engine'
import {
  checkName,
  encodeCommand,
  ID_BYTES_MAX,
  namesOf,
  partitionOf,
  signalMessage,
} from '@actorlog/stateful-engine/messages'
import type { Stored } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue, storedShape } from '@actorlog/stateful-engine/state'
import { availablePartitions, lookUpOptions, withinLimits } from '@actorlog/stateful-engine/tools'
import { SCHEDULE_ID } from '../decisions/schedule.ts'
import { kindOfWorkflow, type RunMessages, workflowOfKind } from '../store/kind.ts'
import {
  type Entry,
  FORMAT_VERSION,
  newRunState,
  RunKeys,
  type RunState,
} from '../store/records.ts'
import {
  describeRun,
  describeStep,
  type WorkflowRun,
  type WorkflowStatus,
  type WorkflowStep,
} from './descriptions.ts'

/** A run with its journal. */
export interface WorkflowRunDescription extends WorkflowRun {
  readonly input: unknown
  /** Only if it has completed. */
  readonly result: unknown
  /** In the order in which they began. */
  readonly steps: readonly WorkflowStep[]
}

/** A page of runs. */
export interface WorkflowRuns {
  /** The latest start first. */
  readonly runs: readonly WorkflowRun[]
  /** The number of those with the wanted status, also beyond the page. */
  readonly total: number
  /** Of all runs. */
  readonly counts: Readonly<Partial<Record<WorkflowStatus, number>>>
}

export const STATUSES: readonly WorkflowStatus[] = [
  'notStarted',
  'running',
  'waiting',
  'held',
  'completed',
  'failed',
  'cancelled',
]
const STATE = stateKey('')

/** The names of the workflows that have topics, in order. */
export function listWorkflows(client: Client, options: PartialOptions = {}): Promise<string[]> {
  return withinLimits(client, options, async (signal) => {
    const names: string[] = []
    for (const kind of await listEntityKinds(client, { signal })) {
      const name = workflowOfKind(kind)
      if (name !== undefined && (await isWorkflow(client, kind, options, signal))) names.push(name)
    }
    return names
  })
}

/** An ordinary kind of entity may have such a name too. Its first state tells, so the reading ends there. */
async function isWorkflow(
  client: Client,
  kind: string,
  options: PartialOptions,
  signal: AbortSignal,
): Promise<boolean> {
  let first: Stored | undefined
  const each = (key: string, stored: Stored | null): void => {
    if (stored === null || !key.startsWith(STATE)) return
    first = stored
    throw new Error('The first state is found.')
  }
  const topic = namesOf(kind).changelog
  const partitions = await readablePartitions(client, kind, options, signal)
  const search = ({ partition, signal }: PartitionRead): Promise<unknown> =>
    readChangelog(client, { topic, partition }, 0n, each, signal)
  try {
    for await (const _ of readPartitions(partitions, signal, search));
  } catch (error) {
    if (first === undefined) throw error
  }
  return first === undefined || isRunState(first)
}

async function readablePartitions(
  client: Client,
  kind: string,
  options: PartialOptions,
  signal: AbortSignal,
): Promise<readonly number[]> {
  const count = await partitionCount(client, kind)
  const lookUp = lookUpOptions(options, signal)
  return await availablePartitions(client, [namesOf(kind).changelog], count, lookUp)
}

function isRunState({ headers }: Stored): boolean {
  return storedShape(headers).fields?.includes('token') === true
}

/** Reads the whole changelog. `from` and `limit` cut the list. */
export function listWorkflowRuns(
  client: Client,
  workflow: string,
  options: PartialOptions & {
    readonly status?: WorkflowStatus | undefined
    readonly from?: number
    readonly limit: number
  },
): Promise<WorkflowRuns> {
  const { status, from = 0, limit } = options
  return withinLimits(client, options, async (signal) => {
    const counts: Partial<Record<WorkflowStatus, number>> = {}
    let runs: WorkflowRun[] = []
    let total = 0
    const isWanted = (key: string): boolean => key.startsWith(STATE) || key.startsWith(HELD)
    const partitions = await readablePartitions(client, kindOfWorkflow(workflow), options, signal)
    const readRuns = (read: PartitionRead) => readKeys(client, workflow, read, isWanted)
    for await (const found of readPartitions(partitions, signal, readRuns)) {
      for (const id of new Set([...found.keys()].map((key) => textIn(key.slice(STATE.length))))) {
        if (id === SCHEDULE_ID) continue
        const run = runIn(found, workflow, id)
        counts[run.status] = (counts[run.status] ?? 0) + 1
        if (run.status !== (status ?? run.status)) continue
        runs.push(run)
        total++
      }
      runs.sort((a, b) => (b.startedAt ?? 0) - (a.startedAt ?? 0) || (a.id < b.id ? -1 : 1))
      runs = runs.slice(0, from + limit)
    }
    return { runs: runs.slice(from), total, counts }
  })
}

/** Reads the run's partition of the changelog. An id of which nothing is stored is 'notStarted'. */
export function readWorkflowRun(
  client: Client,
  workflow: string,
  id: string,
  options: CallOptions = {},
): Promise<WorkflowRunDescription> {
  return withinLimits(client, options, async (signal) => {
    const partition = await partitionOfRun(client, workflow, id)
    const [keys, own] = [new RunKeys(id), [stateKey(id), holdKey(id)]]
    const isWanted = (key: string): boolean => key.startsWith(keys.prefix) || own.includes(key)
    const found = await readKeys(client, workflow, { partition, signal, resize() {} }, isWanted)
    const state = stateIn(found, workflow, id)
    const valueAt = (key: string): unknown =>
      decodeValue<{ value?: unknown } | undefined>(found.get(key)?.value ?? '')?.value
    const steps = [...found]
      .filter(([key]) => key.startsWith(keys.entries))
      .map(([, { value }]) => decodeValue<Entry>(value))
      .sort((a, b) => a.number - b.number)
      .map((entry) => describeStep(entry, state, valueAt(keys.checkpoint(entry.number))))
    const run = runIn(found, workflow, id)
    return { ...run, input: valueAt(keys.input), result: valueAt(keys.result), steps }
  })
}

/** As `signal` of a run's ref. It does not look whether the run exists or has ended. */
export async function signalWorkflowRun(
  client: Client,
  workflow: string,
  id: string,
  signal: { readonly name: string; readonly value: unknown },
  options: CallOptions = {},
): Promise<void> {
  await tell(client, workflow, id, 'signal', signalMessage(signal.name, signal.value), options)
}

/** As `cancel` of a run's ref. It does not look whether the run exists or has ended. */
export function cancelWorkflowRun(
  client: Client,
  workflow: string,
  id: string,
  options: CallOptions = {},
): Promise<void> {
  return tell(client, workflow, id, 'cancel', [null], options)
}

/**
 * Has a held run replayed now, and the steps that pause between attempts attempted now. A failed run is replayed, and
 * the steps that have failed it get their attempts again, also in its children. Does nothing to any other run.
 */
export async function retryWorkflowRun(
  client: Client,
  workflow: string,
  id: string,
  options: CallOptions = {},
): Promise<void> {
  checkName(id, 'The id of a run', ID_BYTES_MAX)
  const kind = kindOfWorkflow(workflow)
  const choice = { id, blocked: true } as const
  const { blocked } = await entityFailures.settle(client, kind, 'retry', choice, options)
  if (blocked === 0) await tell(client, workflow, id, 'retry', [], options)
}

/**
 * Lets a held run go on despite the differences that its status names, or without an id all held runs. Resolves with
 * the ids of those that were told, and of those whose hold cannot be accepted.
 */
export function acceptWorkflowRuns(
  client: Client,
  workflow: string,
  id: string | undefined,
  { except, ...options }: CallOptions & { readonly except?: ReadonlySet<string> } = {},
): Promise<{ accepted: string[]; refused: string[] }> {
  return withinLimits(client, options, async (signal) => {
    const kind = kindOfWorkflow(workflow)
    const [accepted, refused]: [string[], string[]] = [[], []]
    const all = [...Array(await partitionCount(client, kind)).keys()]
    const isWanted = (key: string): boolean => (id ? key === holdKey(id) : key.startsWith(HELD))
    await using producer = client.producer()
    const chosen = id === undefined ? all : [await partitionOfRun(client, workflow, id)]
    const readHolds = async (read: PartitionRead) => ({
      partition: read.partition,
      found: await readKeys(client, workflow, read, isWanted),
    })
    for await (const { partition, found } of readPartitions(chosen, signal, readHolds)) {
      const records = [...found.values()].flatMap(({ value }) => {
        const { id: key, sequence, fingerprint: accepts } = decodeValue<Hold>(value)
        if (except?.has(key)) return []
        const list = accepts === undefined ? refused : accepted
        list.push(key)
        if (accepts === undefined) return []
        const command = encodeCommand({ command: 'retry', sequence, accepts })
        return { partition, key, value: recordPartOf(command) }
      })
      if (records.length > 0) await producer.sendAll(namesOf(kind).inbox, records, { signal })
    }
    return { accepted, refused }
  })
}

/** The ids of the partition's runs that have started and not ended. */
export async function openRunIds(
  client: Client,
  workflow: string,
  partition: number,
  signal: AbortSignal,
): Promise<string[]> {
  const ids = new Set<string>()
  const each = (key: string, stored: Stored | null): void => {
    if (!key.startsWith(STATE)) return
    const id = textIn(key.slice(STATE.length))
    const isOpen = stored !== null && isOpenRun(id, stateIn(new Map([[key, stored]]), workflow, id))
    ids[isOpen ? 'add' : 'delete'](id)
  }
  const topic = namesOf(kindOfWorkflow(workflow)).changelog
  await readChangelog(client, { topic, partition }, 0n, each, signal)
  return [...ids]
}

export function isOpenRun(id: string, { status, endedAt }: RunState): boolean {
  return id !== SCHEDULE_ID && status !== 'notStarted' && endedAt === null
}

function tell<Message extends keyof RunMessages>(
  client: Client,
  workflow: string,
  id: string,
  message: Message,
  args: RunMessages[Message],
  options: CallOptions,
): Promise<void> {
  return withinLimits(client, options, async (signal) => {
    const partition = await partitionOfRun(client, workflow, id)
    const record = { partition, key: id, value: recordPartOf(encodeValue({ message, args })) }
    await using producer = client.producer()
    await producer.sendAll(namesOf(kindOfWorkflow(workflow)).inbox, [record], { signal })
  })
}

async function partitionOfRun(client: Client, workflow: string, id: string): Promise<number> {
  checkName(id, 'The id of a run', ID_BYTES_MAX)
  return partitionOf(id, await partitionCount(client, kindOfWorkflow(workflow)))
}

async function readKeys(
  client: Client,
  workflow: string,
  read: PartitionRead,
  isWanted: (key: string) => boolean,
): Promise<Map<string, Stored>> {
  const found = new KeptEntries<Stored>(read, ({ value }) => value.length)
  const each = (key: string, stored: Stored | null): void => {
    if (stored === null || isWanted(key)) found.set(key, stored ?? undefined)
  }
  const topic = namesOf(kindOfWorkflow(workflow)).changelog
  await readChangelog(client, { topic, partition: read.partition }, 0n, each, read.signal)
  return found.values
}

export function stateIn(
  found: ReadonlyMap<string, Stored>,
  workflow: string,
  id: string,
): RunState {
  const stored = found.get(stateKey(id))
  if (stored === undefined) return newRunState()
  if (!isRunState(stored))
    throw invalid(`'${kindOfWorkflow(workflow)}' is a kind of entity, and no workflow.`)
  if (storedShape(stored.headers).version > FORMAT_VERSION)
    throw invalid(
      `${workflow}/${id} was stored by a newer release of actorlog. Use that to read it.`,
    )
  return decodeValue(stored.value)
}

function runIn(found: ReadonlyMap<string, Stored>, workflow: string, id: string): WorkflowRun {
  const hold = decodeValue<Hold | undefined>(found.get(holdKey(id))?.value ?? '')
  return describeRun(workflow, id, stateIn(found, workflow, id), hold)
}
