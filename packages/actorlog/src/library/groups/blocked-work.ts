// The blocked keys of a processor, an entity or a workflow. Their records were taken, so no lag counts them.

import type { Client, PartialOptions } from '@actorlog/client'
import type { BlockedWork } from '@actorlog/streams'
import { plural } from '../text/plural.ts'
import { shellWord } from '../text/printable.ts'

const NOUNS = { processor: 'blocked key', entity: 'blocked id', workflow: 'blocked run' }

/** Undefined for the group of anything else. */
export async function blockedWork(
  client: Client,
  group: string,
  call: PartialOptions & { readonly awaitsOpen?: boolean },
): Promise<BlockedWork | undefined> {
  const { blockedWorkOf } = await import('@actorlog/streams')
  return await blockedWorkOf(client, group, call)
}

/** Such as `2 blocked keys`; undefined if there are none. */
export function blockedText({ program, blockedKeys }: BlockedWork): string | undefined {
  const noun = NOUNS[program.type]
  if (blockedKeys === null) return `an unknown number of ${noun}s`
  return blockedKeys === 0 ? undefined : plural(blockedKeys, noun)
}

/** The command that lists them with their causes. */
export function listingCommand({ program: { type, name } }: BlockedWork): string {
  if (type === 'workflow') return `actorlog entity dead-letters ${shellWord(`workflow.${name}`)}`
  return `actorlog ${type} dead-letters ${shellWord(name)}`
}
