// The blocked keys of a processor, an entity or a workflow. Their records were taken, so no lag counts them.

import type { Client, PartialOptions } from '@actorlog/client'
import type { BlockedWork } from '@actorlog/stateful-system'
import { plural, shellWord } from '@actorlog/user-io/text'
import { groupLag } from './lag.ts'

const NOUNS = { processor: 'blocked key', entity: 'blocked id', workflow: 'blocked run' }
/** A failure that a retry overcomes within this time is no problem. */
const LASTING_MS = 5000
const LOOK_EVERY_MS = 250

/** The names that the groups of programs would have, by the topics that exist. */
export async function possibleGroups({ admin }: Client): Promise<string[]> {
  const topics = await admin.listTopics()
  return topics.flatMap(({ name }) => /^(.+)[-.]changelog$/.exec(name)?.[1] ?? [])
}

/** Undefined for the group of anything else. */
export async function blockedWork(
  client: Client,
  group: string,
  call: PartialOptions & { readonly awaitsOpen?: boolean },
): Promise<BlockedWork | undefined> {
  const { blockedWorkOf } = await import('@actorlog/stateful-system')
  return await blockedWorkOf(client, group, call)
}

/**
 * As `blockedWork`, but without failures that pass. It waits until each failure of its first look has passed or has
 * lasted. After half of `timeoutMs`, a failure that is still there counts.
 */
export async function lastingBlockedWork(
  client: Client,
  group: string,
  call: PartialOptions,
  timeoutMs: number,
): Promise<BlockedWork | undefined> {
  const { doors } = client
  const endsAt = doors.clock.now() + Math.min(LASTING_MS, timeoutMs / 2)
  let work = await blockedWork(client, group, call)
  // The program's clock may be ahead of ours.
  const firstLookAt = Math.max(doors.clock.timestamp(), work?.since ?? 0)
  while (work?.blockedKeys && work.since !== undefined) {
    if (work.since > firstLookAt) return { ...work, blockedKeys: 0, since: undefined }
    if (doors.clock.timestamp() - work.since >= LASTING_MS || doors.clock.now() >= endsAt) break
    await new Promise<void>((resolve) => doors.timer(LOOK_EVERY_MS, resolve))
    work = await blockedWork(client, group, call)
  }
  return work
}

/** Why a group has more than `records` left, in words that follow its name; undefined if it has not. */
export async function workLeft(
  client: Client,
  group: string,
  records: number | bigint,
  call: PartialOptions,
): Promise<{ readonly text: string; readonly isLag?: true } | undefined> {
  const lag = await groupLag(client.admin, group, call)
  if (typeof lag === 'string') return { text: lag }
  if (lag > records) return { text: `has a lag of ${lag}`, isLag: true }
  const work = await blockedWork(client, group, { ...call, awaitsOpen: true })
  if (work === undefined) return undefined
  const blocked = blockedText(work)
  if (blocked !== undefined) return { text: `has ${blocked} (see ${listingCommand(work)})` }
  const waiting = work.waitingRecords ?? 0
  if (lag + BigInt(waiting) <= records) return undefined
  return { text: `is catching up on ${plural(waiting, 'record')}` }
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
