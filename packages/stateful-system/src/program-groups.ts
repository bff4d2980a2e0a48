// Finds out, for tools, whether a consumer group is that of a processor, a kind of entity or a workflow. Such a program
// goes by the position in its changelog. The offsets of its group only show how far it is.
import type { Client, PartialOptions } from '@actorlog/client'
import { kindOfGroup, processorNames } from '@actorlog/client/library-topics'
import { decodeFrontier } from '@actorlog/processors/tools'
import { codeOf } from '@actorlog/runtime/actors'
import { findTopic, type TopicIdentity } from '@actorlog/stateful-engine/cluster'
import type { Progress } from '@actorlog/stateful-engine/engine'
import { namesOf } from '@actorlog/stateful-engine/messages'
import {
  firstProgress,
  type LookUp,
  lookUpOptions,
  readProgresses,
  sumOf,
  unlessForeign,
  withinLimits,
} from '@actorlog/stateful-engine/tools'
import { workflowOfKind } from '@actorlog/workflows/tools'

/** The program that a group belongs to. */
export interface GroupProgram {
  readonly type: 'processor' | 'entity' | 'workflow'
  readonly name: string
  readonly changelog: string
  /** Undefined for a changelog of release 0.1.0. */
  readonly inputs: readonly string[] | undefined
}

/** The work of a program that its group's lag leaves out. A figure that is null is unknown. */
export interface BlockedWork {
  readonly program: GroupProgram
  readonly blockedKeys: number | null
  /** When the oldest of their failures began, in ms since 1970. 0 if a key is held, as no retry ends that. */
  readonly since: number | undefined
  /** The records that a processor has taken, and that wait for their key. */
  readonly waitingRecords: number | null
}

/**
 * The name of the group only says where to look: the progress that the program has stored decides. Undefined also for
 * copies of a program's topics, with which it does go on at the offsets of its group.
 */
export async function programOfGroup(
  client: Client,
  group: string,
  options: PartialOptions = {},
): Promise<GroupProgram | undefined> {
  const found = await withinLimits(client, options, (signal) =>
    findProgram(client, group, lookUpOptions(options, signal)),
  )
  return found?.isCertain ? found.program : undefined
}

/**
 * Undefined for the group of anything else. While its changelog cannot be read, a group may be a program's, so its
 * figures are unknown. With `awaitsOpen`, it includes each commit that the group shows.
 */
export function blockedWorkOf(
  client: Client,
  group: string,
  { awaitsOpen = false, ...options }: LookUp = {},
): Promise<BlockedWork | undefined> {
  return withinLimits(client, options, async (signal) => {
    const call = lookUpOptions(options, signal)
    if (await isOrdinary(client, group, call)) return undefined
    const lookUp = { ...call, awaitsOpen }
    const found = await findProgram(client, group, lookUp)
    if (found === undefined) return undefined
    const { program, changelog, isCertain } = found
    const progresses = isCertain ? await readProgresses(client, changelog, lookUp) : [null]
    const sum = (figure: string): number | null =>
      sumOf(progresses.map((it) => (it === null ? null : Number(it?.[figure] ?? 0))))
    const times = progresses.flatMap((it) => (it?.blockedKeys ? (it.retryingSince ?? 0) : []))
    return {
      program,
      blockedKeys: sum('blockedKeys'),
      since: times.length === 0 ? undefined : Math.min(...times),
      waitingRecords: sum('waitingRecords'),
    }
  })
}

/**
 * A processor commits its frontier with each offset. The group of anything else may have a topic with the name of a
 * changelog, whose size, leaders and open transactions must not hold up a look at that group.
 */
async function isOrdinary(client: Client, group: string, call: PartialOptions): Promise<boolean> {
  if (kindOfGroup(group) !== undefined) return false
  const [{ offsets = [] } = {}] = await client.admin
    .describeGroups([group], { ...call, lag: 'offsets', onUnavailable: () => {} })
    .catch((error: unknown) =>
      codeOf(error) === 'GROUP_ID_NOT_FOUND' ? [] : (unlessForeign(error) ?? []),
    )
  return offsets.length > 0 && !offsets.some(({ metadata }) => decodeFrontier(metadata))
}

async function findProgram(
  client: Client,
  group: string,
  lookUp: LookUp,
): Promise<{ program: GroupProgram; changelog: TopicIdentity; isCertain: boolean } | undefined> {
  const kind = kindOfGroup(group)
  const names = [
    ...(kind === undefined ? [] : [namesOf(kind).changelog]),
    processorNames(group).changelog,
  ]
  for (const name of names) {
    const changelog = await findTopic(client, name).catch(unlessForeign)
    if (changelog === undefined) continue
    const progress = await firstProgress(client, changelog, lookUp).catch(unlessForeign)
    const isCertain = progress !== null
    if (progress === undefined || (isCertain && !isStoredIn(changelog, progress))) continue
    const { input, others = {} } = progress ?? {}
    const found = { changelog: name, inputs: input && [input.name, ...Object.keys(others)] }
    if (kind === undefined || name !== namesOf(kind).changelog)
      return { program: { type: 'processor', name: group, ...found }, changelog, isCertain }
    const workflow = workflowOfKind(kind)
    const type = workflow ? 'workflow' : 'entity'
    return { program: { type, name: workflow ?? kind, ...found }, changelog, isCertain }
  }
  return undefined
}

function isStoredIn(changelog: TopicIdentity, { input, offset }: Progress): boolean {
  return input === undefined ? typeof offset === 'string' : input.changelogId === changelog.id
}
