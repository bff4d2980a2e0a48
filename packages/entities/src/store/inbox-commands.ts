// Searches a partition of an inbox for a person's skips and retries, for its owner and for tools.
import { type Client, readUpTo } from '@actorlog/client'
import { latin1, textIn } from '@actorlog/io-node/byte-strings'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import { type Command, commandIn } from '@actorlog/stateful-engine/messages'

/** A command, its place in the inbox, and its entity. */
export type FoundCommand = readonly [offset: bigint, id: string, command: Command]

/** In the order of the inbox. */
export async function readCommands(
  client: Client,
  range: Omit<Parameters<typeof readUpTo>[1], 'each' | 'isolation'>,
): Promise<FoundCommand[]> {
  const found: FoundCommand[] = []
  const each = ({ offset, key, value }: RawRecord): void => {
    const command = value === null ? undefined : commandIn(value)
    if (key !== null && command !== undefined) found.push([offset, textIn(latin1(key)), command])
  }
  // No command is part of a transaction, so an open one need not hold up the search.
  await readUpTo(client, { ...range, isolation: 'read_uncommitted', each })
  return found
}
