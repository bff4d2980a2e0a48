// Finds the entities, processors and durable actors that commit while a snapshot is saved. One commit changes several
// partitions, which are saved one after the other, so the file may hold only a part of it.

import type { Admin, GroupDescription, TopicPartition } from '@actorlog/client'
import { partitionName } from '@actorlog/operations'
import { someOf } from '@actorlog/user-io/text'

const ENTITY_CHANGELOG = /^(entity\..+)\.changelog$/

/** Call it before anything is read. Its result, called after the last record, gives the names of those that ran. */
export async function watchPrograms(
  admin: Admin,
  places: readonly TopicPartition[],
): Promise<(saved: readonly GroupDescription[]) => Promise<string[]>> {
  const topics = new Set(places.map(({ topic }) => topic))
  const watched = places.filter(({ topic }) => programOf(topic, topics) !== undefined)
  if (watched.length === 0) return async () => []
  const ends = (isolation: 'read_committed' | 'read_uncommitted') =>
    admin.listOffsets(watched, 'latest', { isolation })
  // A transaction that is open now shows as a difference too.
  const before = new Map((await ends('read_committed')).map((it) => [partitionName(it), it.offset]))
  return async (saved) => {
    const written = (await ends('read_uncommitted'))
      .filter((it) => it.offset !== before.get(partitionName(it)))
      .flatMap(({ topic }) => programOf(topic, topics) ?? [])
    // The offsets of a commit may show a moment after its records.
    const programs = new Set(watched.map(({ topic }) => programOf(topic, topics)))
    const groups = saved.filter(({ group }) => programs.has(group))
    const now = await admin.describeGroups(
      groups.map(({ group }) => group),
      { lag: 'offsets' },
    )
    const moved = now.filter((it) => !groups.some((its) => commitsOf(its) === commitsOf(it)))
    return [...new Set([...written, ...moved.map(({ group }) => group)])].sort()
  }
}

/** The warning for a snapshot during which these have run; none for none. */
export function inconsistency(running: readonly string[]): string[] {
  if (running.length === 0) return []
  return [
    `the snapshot is not consistent: ${someOf(running)} committed while it was saved, so after a restore messages may be lost or handled twice; stop the processes that run them, and save it again`,
  ]
}

/** The group of an entity or processor, or the name of a journal, whose every commit writes to this topic. */
function programOf(topic: string, topics: ReadonlySet<string>): string | undefined {
  if (topic.endsWith('-changelog')) return topic.slice(0, -'-changelog'.length)
  const journal = topic.replace(/-snapshots$/, '')
  if (topics.has(journal) && topics.has(`${journal}-snapshots`)) return journal
  return ENTITY_CHANGELOG.exec(topic)?.[1]
}

function commitsOf({ group, offsets }: GroupDescription): string {
  const commits = offsets.filter(({ committed }) => committed !== undefined)
  return `${group} ${commits.map((it) => `${partitionName(it)}@${it.committed}`).sort()}`
}
