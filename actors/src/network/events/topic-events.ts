// The events of topics. The metadata says what has changed, and the requests say who has asked for it.
import type { Uuid } from '@actorlog/bytes'
import { delta, type MetadataImage } from '@actorlog/metadata'
import type { MetadataRequest } from '@actorlog/protocol/client'
import { type BrokerReport, type ClientEventOf, shortened } from '../../protocols/client-events.ts'
import type { Reporter } from './reporter.ts'

/** Of one Metadata request. */
const ASKED_MAX = 100

export type TopicOrder = ClientEventOf<'topicOrdered'>['order']

type TopicEntries = readonly {
  readonly name?: string | null
  readonly topicId?: Uuid
  readonly errorCode?: number
}[]

/** A request or a response of CreateTopics, DeleteTopics or CreatePartitions. */
interface TopicList {
  readonly validateOnly?: boolean
  readonly topicNames?: readonly string[]
  readonly topics?: TopicEntries
  readonly responses?: TopicEntries
  readonly results?: TopicEntries
}

/** `before` is undefined for the first image that the broker reports. */
export function topicReports(
  before: MetadataImage | undefined,
  image: MetadataImage,
): BrokerReport[] {
  if (before === undefined) {
    const topics = [...image.topics.values()].map(({ name, id }) => ({ topic: name, topicId: id }))
    return [{ type: 'topicsFound', topics }]
  }
  const changes = [...delta(before, image).topics.values()].flatMap(({ before: was, after }) => {
    const [partitionsBefore, partitions] = [
      was?.partitions.length ?? 0,
      after?.partitions.length ?? 0,
    ]
    const topic = after ?? was
    if (topic === undefined || partitions === partitionsBefore) return []
    const fields = { topic: topic.name, topicId: topic.id, partitionsBefore, partitions }
    return [{ type: 'topicChanged', ...fields } as const]
  })
  // One step may delete a topic and create another of its name.
  return changes.sort((a, b) => Math.sign(a.partitions) - Math.sign(b.partitions))
}

export function reportAskedTopics(
  reporter: Reporter,
  { topics: asked }: MetadataRequest,
  version: number,
): void {
  const isAll = asked === null || (version === 0 && asked.length === 0)
  const topics = isAll ? undefined : asked.slice(0, ASKED_MAX).map((it) => shortened(it.name ?? ''))
  reporter.addQuestion({ type: 'askedForTopics', topics }, topics?.length)
}

/** Without `response`, the request has just arrived. */
export function reportTopicOrders(
  reporter: Reporter,
  order: TopicOrder,
  request: TopicList,
  response?: TopicList,
): void {
  if (request.validateOnly === true) return
  const { topicNames = [], topics, responses, results } = response ?? request
  const names = (topics ?? responses ?? results ?? []).flatMap(({ name, topicId, errorCode }) =>
    errorCode ? [] : name || (reporter.topic(name, topicId)?.name ?? []),
  )
  for (const name of [...topicNames, ...names]) {
    const fields = { topic: shortened(name), order, isConfirmed: response !== undefined }
    reporter.add('background', { type: 'topicOrdered', ...fields })
  }
}
