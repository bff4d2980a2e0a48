// Requests about partitions that only the leader's replica can answer: finds that replica by topic and index, or
// refuses with the reason.
import { type TopicImage, topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { ActorRef } from '@actorlog/runtime'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { askAll, type Caller, type Outcome, type RoomAsk } from './api.ts'

/** A replica to ask, or the error when this broker has none. */
export type FoundReplica =
  | { readonly replica: ActorRef<PartitionProtocol>; readonly errorCode: 0 }
  | { readonly replica: undefined; readonly errorCode: number }

/** This broker's replica of a partition; a partition hosted elsewhere and an unknown one have different errors. */
export function replicaOf(
  view: BrokerView,
  topic: TopicImage | undefined,
  index: number,
): FoundReplica {
  if (topic?.partitions[index] === undefined) {
    return { replica: undefined, errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION }
  }
  const replica = view.partition(topic.id, index)
  return replica === undefined
    ? { replica, errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }
    : { replica, errorCode: errorCodes.NONE }
}

/** A request that asks one thing of each of its partitions. */
export interface Questions<Partition, Reply, Answer> {
  readonly topics: readonly { readonly name: string; readonly partitions: readonly Partition[] }[]
  readonly indexOf: (partition: Partition) => number
  /** An error that can be found without asking a replica; NONE otherwise. */
  readonly refusalOf: (
    partition: Partition,
    isRepeated: boolean,
    topic: TopicImage | undefined,
    topicName: string,
  ) => number
  readonly ask: (replica: ActorRef<PartitionProtocol>, partition: Partition) => RoomAsk<Reply>
  readonly answered: (partition: Partition, reply: Reply) => Answer
  readonly refused: (partition: Partition, errorCode: number) => Answer
}

/** The answers of a topic's partitions, in the order of the request. */
export interface TopicAnswers<Answer> {
  readonly name: string
  readonly partitions: readonly Answer[]
}

/** Asks every partition that is here; `answer` turns all the answers into the response. */
export function askLeaders<Partition, Reply, Answer, R>(
  view: BrokerView,
  { reportError }: Caller,
  questions: Questions<Partition, Reply, Answer>,
  answer: (topics: readonly TopicAnswers<Answer>[]) => R,
): Outcome<R> {
  const { indexOf, refusalOf, ask, answered, refused } = questions
  const asks: RoomAsk<Reply>[] = []
  const slots = questions.topics.map(({ name, partitions }) => {
    const topic = topicByName(view.image, name)
    const times = timesOf(partitions.map(indexOf))
    return partitions.map((partition) => {
      const isRepeated = (times.get(indexOf(partition)) ?? 0) > 1
      const refusal = refusalOf(partition, isRepeated, topic, name)
      if (refusal !== errorCodes.NONE) return { partition, place: -1, errorCode: refusal }
      const { replica, errorCode } = replicaOf(view, topic, indexOf(partition))
      if (replica === undefined) {
        reportError(errorCode, `asked about ${name}-${indexOf(partition)}`)
        return { partition, place: -1, errorCode }
      }
      return { partition, place: asks.push(ask(replica, partition)) - 1, errorCode }
    })
  })
  return askAll(asks, (replies) => {
    const topics = questions.topics.map(({ name }, t) => ({
      name,
      partitions: (slots[t] ?? []).map(({ partition, place, errorCode }) => {
        const reply = replies[place]
        if (reply !== undefined) return answered(partition, reply)
        // A replica that does not answer is stopping or has failed: another one will lead.
        return refused(partition, place < 0 ? errorCode : errorCodes.NOT_LEADER_OR_FOLLOWER)
      }),
    }))
    return { answer: answer(topics) }
  })
}

function timesOf(indexes: readonly number[]): ReadonlyMap<number, number> {
  const times = new Map<number, number>()
  for (const index of indexes) times.set(index, (times.get(index) ?? 0) + 1)
  return times
}
