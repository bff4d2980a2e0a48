// Notices that a write waits for a topic that was deleted. A producer that creates no topics would wait until its
// delivery timeout, and write to a new topic of that name if one came. A read up to an offset would wait likewise.
import { type Client, onAbort, type ReadOptions, readUpTo } from '@actorlog/client'
import { invalid } from '@actorlog/runtime/actors'
import { findTopic, type TopicIdentity } from './topics.ts'

/** With an id, a new topic of that name does not count. */
export interface WrittenTopic {
  readonly name: string
  readonly id?: string
}

const LOOK_MS = 1000

export function deletedError(topic: string, owner: string): Error {
  return invalid(`'${topic}' was deleted, or has lost records, while ${owner} ran.`)
}

/** Settles as the work does, or rejects once one of the topics is found to be gone. */
export function unlessDeleted<Result>(
  client: Client,
  topics: () => readonly WrittenTopic[],
  owner: string,
  work: Promise<Result>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    let isSettled = false
    const end = (): void => {
      isSettled = true
      cancel()
    }
    const check = async ({ name, id }: WrittenTopic): Promise<void> => {
      // Other errors say nothing about the topic; the work reports them if they last.
      const found = await findTopic(client, name).catch(() => ({ id }))
      if (found !== undefined && found.id === (id ?? found.id)) return
      end()
      reject(deletedError(name, owner))
    }
    const look = async (): Promise<void> => {
      await Promise.all(topics().map(check))
      if (!isSettled) cancel = client.doors.timer(LOOK_MS, () => void look())
    }
    let cancel = client.doors.timer(LOOK_MS, () => void look())
    void work.then(resolve, reject).then(end)
  })
}

/** Like `readUpTo`, but it rejects if the topic is deleted meanwhile, and then passes no further record. */
export async function readUnlessDeleted(
  client: Client,
  topic: TopicIdentity,
  owner: string,
  options: ReadOptions,
): Promise<void> {
  options.signal?.throwIfAborted()
  const ended = new AbortController()
  const unlisten = onAbort(options.signal, () => ended.abort(options.signal?.reason))
  try {
    const read = readUpTo(client, { ...options, topicId: topic.id, signal: ended.signal })
    await unlessDeleted(client, () => [topic], owner, read)
  } finally {
    unlisten()
    ended.abort()
  }
  // A new topic of that name can reach the end between two looks.
  if (client.knownTopicId(topic.name) === topic.id) return
  if ((await findTopic(client, topic.name))?.id !== topic.id) throw deletedError(topic.name, owner)
}
