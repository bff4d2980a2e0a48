// The replies of a commit without a transaction leave after it. So that a crash in between loses none, its progress
// has a copy of each; or, for one that has changed nothing, the request. The next owner sends the copies, of which a
// caller takes only the first, and has those requests handled again that it finds no reply to.
import { type Client, type RawRecord as RawOutput, readUpTo } from '@actorlog/client'
import { latin1, utf8Of } from '@actorlog/io-node/byte-strings'
import { messageOf } from '@actorlog/runtime/actors'
import { warn } from '../../cluster/thread-client.ts'
import type { Program, Reply, Task } from '../program/program.ts'
import type { Progress } from '../store/read-changelog.ts'
import { checkNotRefused } from './refusals.ts'

export type StoredReplies = Pick<Progress, 'replies' | 'requests' | 'repliesAfter'>

/** A transaction stores neither, so it is used for what is larger. */
const STORED_BYTES_MAX = 4096

/** Undefined if the commit must be a transaction. `now` is by the wall clock. */
export function storedReplies(all: readonly Reply[], now: number): StoredReplies | undefined {
  const replies: [string, string][] = []
  const requests: [string, string][] = []
  for (const { record, request } of all) {
    const stored = request === undefined ? record.value : request()
    if (stored === undefined || (stored?.length ?? 0) > STORED_BYTES_MAX) return undefined
    if (request === undefined) replies.push([base64Of(record.key), base64Of(stored)])
    else requests.push([record.key, `${stored}`])
  }
  return {
    replies: replies.length > 0 ? replies : undefined,
    requests: requests.length > 0 ? requests : undefined,
    repliesAfter: requests.length > 0 ? now : undefined,
  }
}

/** Adds the copies to the task's first commit, and resolves with the requests that have no reply. */
export async function recoverReplies(
  task: Pick<Task, 'client' | 'partition' | 'signal' | 'reply'>,
  { replies: topic = '', owner }: Program,
  { replies = [], requests = [], repliesAfter = 0 }: StoredReplies,
): Promise<string[]> {
  const { client, partition, signal } = task
  for (const [key, value] of replies) {
    const record = { partition, key: bytesIn(key).toString(), value: bytesIn(value) }
    try {
      checkNotRefused(client, topic, bytesOfRecord(record))
      task.reply(record)
    } catch (error) {
      warn(`A call to ${owner} was handled, but gets no reply. ${messageOf(error)}`)
    }
  }
  if (requests.length === 0) return []
  const unanswered = new Map(requests.map(([key, request]) => [utf8Of(key), request]))
  const answered = (key: string): void => void unanswered.delete(key)
  // To handle a request again changes nothing, so that is also right if the replies cannot be read.
  await readKeys(client, { topic, partition, signal }, repliesAfter, answered).catch(() => {})
  return [...unanswered.values()]
}

export function bytesOfRecord({ key, value }: RawOutput): number {
  return Buffer.byteLength(key ?? '') + Buffer.byteLength(value ?? '')
}

async function readKeys(
  client: Client,
  { signal, ...place }: { topic: string; partition: number; signal: AbortSignal },
  after: number,
  each: (key: string) => void,
): Promise<void> {
  const [[first], [last]] = await Promise.all([
    client.admin.listOffsets([place], new Date(after), { signal }),
    client.admin.listOffsets([place], 'latest', { signal, isolation: 'read_committed' }),
  ])
  if (first?.offset === undefined || last?.offset === undefined) return
  const range = { ...place, from: first.offset, end: last.offset, signal }
  await readUpTo(client, { ...range, each: ({ key }) => void (key && each(latin1(key))) })
}

function base64Of(part: RawOutput['key']): string {
  return Buffer.from(part ?? '').toString('base64')
}

function bytesIn(base64: string): Buffer {
  return Buffer.from(base64, 'base64')
}
