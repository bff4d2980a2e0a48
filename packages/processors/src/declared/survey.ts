// Finds the processors before a declared input: each named processor names its own writers.
import { type Client, userDataOf } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'
import { findTopic } from '@actorlog/stateful-engine/cluster'
import { namesOf, WORKFLOW_PREFIX } from '@actorlog/stateful-engine/messages'
import { isRefusal, POLL_MS } from '../groups/upstream-group.ts'
import {
  checkNoCircle,
  type Declaration,
  decodeDeclaration,
  mergeDeclarations,
} from '../records/declaration.ts'
import { decodeFrontier } from '../records/origin.ts'
import { SharedAnswers } from '../records/shared-answers.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { Stage } from './stages.ts'

/** A named processor of which nothing is known: it has never run, is none, or an ACL hides it. */
export interface Missing {
  readonly name: string
  /** The processor that names it. */
  readonly namedBy: string
  /** Whether the name is that of an entity, a workflow or a consumer's group. */
  readonly isOtherGroup: boolean
  readonly refusal?: unknown
}

/** The processors before some writers, and those writers. */
export interface Survey {
  /** Each comes after its own writers. */
  readonly stages: readonly Stage[]
  /** While there are any, `stages` is incomplete. */
  readonly missing: readonly Missing[]
}

/** What a processor's group says about it. */
interface Published {
  readonly declarations: readonly Declaration[]
  /** The topics of its offsets; none unless a processor has committed them. */
  readonly inputs: readonly string[]
  readonly isRunning: boolean
  /** Whether it has offsets, or members that have finished joining. */
  readonly isUsed: boolean
}

interface Found {
  readonly stage?: Stage
  readonly isOtherGroup?: boolean
  readonly refusal?: unknown
}

const descriptions = new SharedAnswers(describe)

/** Throws if the declarations form a circle through the surveying processor. */
export async function survey(
  client: Client,
  { name: own, definedBefore }: ProcessorSettings,
  writers: readonly string[],
): Promise<Survey> {
  const found = new Map<string, Found>([[own, {}]])
  const namedBy = (name: string): readonly string[] => found.get(name)?.stage?.writers ?? []
  for (let names = writers; names.length > 0;) {
    const fresh = [...new Set(names)].filter((name) => !found.has(name))
    await Promise.all(
      fresh.map(async (name) => found.set(name, await find(client, name, definedBefore.get(name)))),
    )
    names = fresh.flatMap(namedBy)
  }
  checkNoCircle(own, writers, namedBy)

  const stages: Stage[] = []
  const missing: Missing[] = []
  const visited = new Set<string>()
  const visit = (name: string, reader: string): void => {
    if (visited.size === visited.add(name).size) return
    const { stage, isOtherGroup = false, refusal } = found.get(name) ?? {}
    if (stage === undefined)
      return void missing.push({ name, namedBy: reader, isOtherGroup, refusal })
    for (const each of stage.writers) visit(each, name)
    stages.push(stage)
  }
  for (const name of writers) visit(name, own)
  return { stages, missing }
}

/** The processors that the members of a group wait for, through inputs or tables. That needs no offset. */
export async function awaitedBy(client: Client, name: string): Promise<string[]> {
  const { stage } = await find(client, name, undefined)
  return stage === undefined ? [] : [...stage.writers, ...stage.fillers]
}

/** `defined` is known if this program has the processor's definition. */
async function find(
  client: Client,
  name: string,
  defined: Declaration | undefined,
): Promise<Found> {
  try {
    const published = await descriptions.get(client, name, POLL_MS)
    const { declarations, isRunning, isUsed, inputs: read } = published
    const declaration = mergeDeclarations([...declarations, ...(defined ? [defined] : [])])
    const inputs = [...new Set([...(declaration?.inputs ?? []), ...read])]
    if (inputs.length === 0)
      return { isOtherGroup: isUsed || (await isEntityOrWorkflow(client, name)) }
    const partitions = await countPartitions(client, inputs)
    const {
      writers = [],
      entities = [],
      fillers = [],
      resultDelayMs,
      hasOwnTime = false,
    } = declaration ?? {}
    const isDeclared = declaration !== undefined
    const known = { inputs, writers, entities, fillers, resultDelayMs, hasOwnTime, isDeclared }
    return { stage: { name, partitions, isRunning, hasRun: isRunning || isUsed, ...known } }
  } catch (error) {
    if (isRefusal(error)) return { refusal: error }
    throw error
  }
}

/** It only improves a warning, so it needs no permission. */
async function isEntityOrWorkflow(client: Client, name: string): Promise<boolean> {
  try {
    const groups = [name, WORKFLOW_PREFIX + name].map((kind) => namesOf(kind).group)
    const published = await Promise.all(groups.map((it) => descriptions.get(client, it, POLL_MS)))
    return published.some(({ isUsed }) => isUsed)
  } catch (error) {
    if (isRefusal(error)) return false
    throw error
  }
}

/** The most that one of these topics has. */
export async function countPartitions(client: Client, inputs: readonly string[]): Promise<number> {
  const topics = await Promise.all(inputs.map((input) => findTopic(client, input)))
  return Math.max(1, ...topics.map((topic) => topic?.partitions ?? 0))
}

async function describe(client: Client, name: string): Promise<Published> {
  const [{ state = '', members = [], offsets = [] } = {}] = await client.admin
    .describeGroups([name], { lag: 'offsets' })
    .catch((error: unknown) =>
      codeOf(error) === 'GROUP_ID_NOT_FOUND' ? [] : Promise.reject(error),
    )
  const frontiers = offsets.flatMap(({ metadata }) => decodeFrontier(metadata) ?? [])
  const running = members.flatMap((member) => decodeDeclaration(userDataOf(member)) ?? [])
  const stored = frontiers.flatMap(({ chain }) => chain?.declaration ?? [])
  const topics = frontiers.length === 0 ? [] : offsets.map(({ topic }) => topic)
  return {
    declarations: running.length > 0 ? running : stored,
    inputs: [...new Set([...topics, ...frontiers.flatMap(({ inputs }) => inputs)])],
    isRunning: members.length > 0,
    isUsed: offsets.length > 0 || state === 'Stable',
  }
}
