// Has a processor's dead letter handled again, by sending its record to the input once more. That is refused where
// it would give a wrong result, in this processor or for another reader of the input.
import type { Client, RawRecord as RawOutput } from '@actorlog/client'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import { describeSettings } from '@actorlog/stateful-engine/cluster'

const PREFIX = 'dead-letter.'

/** The record as it was, in its partition and with its time, which decides its windows. */
export function retryOf({ key, value, headers }: RawRecord): { topic: string; record: RawOutput } {
  const record = {
    partition: Number(headers.get(`${PREFIX}partition`)),
    timestamp: new Date(Number(headers.get(`${PREFIX}timestamp`))),
    key,
    value,
    headers: [...headers].filter(([name]) => !name.startsWith(PREFIX)),
  }
  return { topic: headers.get(`${PREFIX}topic`) ?? '', record }
}

/** As in `DeadLetterSource`. `inputs` are those that the processor has last read. */
export async function findObstacles(
  client: Client,
  processor: string,
  inputs: readonly string[],
  signal: AbortSignal,
): Promise<(letter: RawRecord) => string | undefined> {
  const { admin } = client
  const others = (await admin.listGroups({ signal }))
    .map(({ group }) => group)
    .filter((group) => group !== processor)
  const onError = (_group: string, error: Error & { readonly code: string }): void => {
    if (error.code !== 'GROUP_ID_NOT_FOUND') throw error
  }
  const options = { signal, lag: 'offsets', allPartitions: true, onError } as const
  const groups = await admin.describeGroups(others, options)
  const byInput = new Map<string, string | undefined>()
  for (const input of inputs) {
    const reader = groups.find(({ offsets }) => offsets.some(({ topic }) => topic === input))
    const policy = (await describeSettings(client, input))?.find(
      ({ name }) => name === 'cleanup.policy',
    )
    if (policy?.value?.includes('compact') === true)
      byInput.set(input, `'${input}' is compacted, so the record would replace a newer value`)
    else byInput.set(input, reader && `the group '${reader.group}' would read the record twice`)
  }
  return ({ headers }) => {
    if (headers.get(`${PREFIX}reason`) === 'late')
      return 'the record was late, and an overlapping window may have counted it'
    const topic = headers.get(`${PREFIX}topic`)
    if (topic === undefined || topic === null)
      return 'a window or a timer has failed, and no record'
    if (headers.get(`${PREFIX}of`) || headers.get(`${PREFIX}message`) === 'unmatched')
      return 'the record was joined already, and would meet its partners again'
    return byInput.has(topic) ? byInput.get(topic) : `'${topic}' is no input of the processor`
  }
}
