// A start leaves a topic that exists as it is. This says where such a topic is not what the start asks for.

import type { Admin } from '@actorlog/client'
import { NEWEST_TOPIC_KEYS } from '@actorlog/config'
import { plural } from '@actorlog/user-io/text'
import type { AskedTopic } from './start-options.ts'

/** One warning for each topic that differs. Only what is asked for in so many words is compared. */
export async function topicDifferences(
  admin: Admin,
  asked: readonly AskedTopic[] = [],
): Promise<string[]> {
  const warnings = asked.map(async (topic) => {
    try {
      const found = await differencesOf(admin, topic)
      if (found.length === 0) return []
      return `topic ${topic.name} exists, and is left as it is, not as ${topic.source} asks: ${found.join('; ')}`
    } catch (error) {
      const { ActorlogError } = await import('@actorlog/client')
      if (error instanceof ActorlogError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION')
        return `topic ${topic.name}, which ${topic.source} asks for, is missing: stop and start the cluster to create it`
      const why = error instanceof Error ? error.message : String(error)
      return `topic ${topic.name} could not be compared with what ${topic.source} asks for: ${why}`
    }
  })
  return (await Promise.all(warnings)).flat()
}

async function differencesOf(admin: Admin, asked: AskedTopic): Promise<string[]> {
  const { name } = asked
  const wanted = Object.entries(asked.config)
  const [[topic], settings] = await Promise.all([
    admin.describeTopics([name], { offsets: false }),
    wanted.length === 0 ? [] : admin.describeConfigs({ type: 'topic', name }),
  ])
  const counts = [
    ['partition', topic?.partitions.length, asked.partitions],
    ['replica', topic?.partitions[0]?.replicas.length, asked.replicas],
  ] as const
  return [
    ...counts.flatMap(([unit, has = 0, wants]) =>
      wants === undefined || wants === has ? [] : `it has ${plural(has, unit)}, not ${wants}`,
    ),
    ...wanted.flatMap(([key, wants]) => {
      const has = settings.find((it) => it.name === key)?.value ?? ''
      return canonical(key, has) === canonical(key, wants) ? [] : `${key} is ${has}, not ${wants}`
    }),
  ]
}

/** The brokers report `0.50` as `0.5`, and `compact, delete` without the space. */
function canonical(key: string, value: string): string {
  const type = NEWEST_TOPIC_KEYS.get(key)?.type
  const text = value.trim()
  if (type === 'double') return String(Number(text))
  if (type === 'boolean') return text.toLowerCase()
  if (type === 'list')
    return text
      .split(/\s*,\s*/)
      .sort()
      .join()
  return /^[+-]?\d+$/.test(text) ? String(BigInt(text)) : text
}
