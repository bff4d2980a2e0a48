// Finds out, for tools, whether a consumer group is that of a processor, a kind of entity or a workflow. Such a program
// goes by the position in its changelog. The offsets of its group only show how far it is.

import type { CallOptions, Client } from '@actorlog/client'
import { kindOfGroup, processorNames } from '@actorlog/client/library-topics'
import { codeOf } from '@actorlog/runtime/actors'
import { findTopic, partitionsOf, type TopicIdentity } from './cluster/topics.ts'
import { type Progress, readProgress } from './engine/store/read-changelog.ts'
import { withinLimits } from './entity/tools/reading.ts'
import { namesOf } from './messages/topics.ts'
import { workflowOfKind } from './workflow/store/kind.ts'

/** The program that a group belongs to. */
export interface GroupProgram {
  readonly type: 'processor' | 'entity' | 'workflow'
  readonly name: string
  readonly changelog: string
  /** Undefined for a changelog of release 0.1.0. */
  readonly inputs: readonly string[] | undefined
}

/** Each commit ends with its progress, so a topic without one among so many last records is somebody else's. */
const TAIL_OFFSETS_MAX = 4096n

/**
 * The name of the group only says where to look: the progress that the program has stored decides. Undefined also for
 * copies of a program's topics, with which it does go on at the offsets of its group.
 */
export function programOfGroup(
  client: Client,
  group: string,
  options: CallOptions = {},
): Promise<GroupProgram | undefined> {
  const kind = kindOfGroup(group)
  const changelogs = [
    ...(kind === undefined ? [] : [namesOf(kind).changelog]),
    processorNames(group).changelog,
  ]
  return withinLimits(client, options, async (signal) => {
    for (const changelog of changelogs) {
      const progress = await progressIn(client, changelog, signal).catch(unlessForeign)
      if (progress === undefined) continue
      const { input, others = {} } = progress
      const found = { changelog, inputs: input && [input.name, ...Object.keys(others)] }
      if (kind === undefined || changelog !== namesOf(kind).changelog)
        return { type: 'processor', name: group, ...found }
      const workflow = workflowOfKind(kind)
      return { type: workflow ? 'workflow' : 'entity', name: workflow ?? kind, ...found }
    }
    return undefined
  })
}

async function progressIn(
  client: Client,
  name: string,
  signal: AbortSignal,
): Promise<Progress | undefined> {
  const topic = await findTopic(client, name)
  if (topic === undefined) return undefined
  // A partition that has had no record may have none.
  for (const place of partitionsOf(topic)) {
    const progress = await readProgress(client, place, signal, TAIL_OFFSETS_MAX)
    if (progress !== undefined) return isStoredIn(topic, progress) ? progress : undefined
  }
  return undefined
}

function isStoredIn(changelog: TopicIdentity, { input, offset }: Progress): boolean {
  return input === undefined ? typeof offset === 'string' : input.changelogId === changelog.id
}

/** A group's name need not make the name of a topic, or of one that its user may read, or of one with our JSON. */
function unlessForeign(error: unknown): undefined {
  const isForeign = /^(TOPIC_AUTHORIZATION_FAILED|INVALID_(TOPIC_EXCEPTION|ARGUMENT))$/
  if (error instanceof SyntaxError || isForeign.test(codeOf(error) ?? '')) return undefined
  throw error
}
