// What is committed of entities, for tools. It needs neither their code nor a process that runs them.
import type { CallOptions, Client, PartialOptions } from '@actorlog/client'
import { textIn } from '@actorlog/io-node/byte-strings'
import { describeGivenTopic } from '@actorlog/stateful-engine/cluster'
import { type InputProgress, readChangelog } from '@actorlog/stateful-engine/engine'
import {
  checkName,
  ID_BYTES_MAX,
  kindOfInbox,
  namesOf,
  partitionOf,
} from '@actorlog/stateful-engine/messages'
import type { Stored } from '@actorlog/stateful-engine/program'
import { decodeValue, storedShape } from '@actorlog/stateful-engine/state'
import type { TimerDescription } from '@actorlog/stateful-engine/tools'
import {
  describeGroup,
  lookUpOptions,
  ownerOf,
  type PartitionOwner,
  readProgresses,
  withinLimits,
} from '@actorlog/stateful-engine/tools'
import {
  decodeParked,
  decodeTimer,
  type EntityFigures,
  type EntityProgress,
  type Hold,
  holdKey,
  PARKED,
  spilledPrefix,
  stateKey,
  timerKey,
} from '../store/records.ts'

/** The figures of a partition, or of a kind. */
export interface EntityTotals extends EntityFigures {
  /** The records in the inbox that were not taken yet. */
  readonly backlog: number
  /** The entities that wait for other code. */
  readonly held: number
  /** When the first timer is due, in ms since 1970. */
  readonly nextTimerAt: number | undefined
}

/** Null where a figure is unknown, which needs `onUnavailable`. */
type KnownTotals = { readonly [Name in keyof EntityTotals]: EntityTotals[Name] | null }

/** A partition, and the member of the group that has it. */
export interface EntityPartitionDescription extends KnownTotals {
  readonly partition: number
  readonly owner: PartitionOwner
}

/** A kind, with the sums of its partitions. */
export interface EntityKindDescription extends KnownTotals {
  readonly name: string
  readonly partitions: readonly EntityPartitionDescription[]
}

/** What is stored of one entity. */
export interface EntityDescription {
  readonly name: string
  readonly id: string
  readonly partition: number
  /** As it was stored, so not migrated; undefined, like `version`, if there is none. */
  readonly state: unknown
  readonly version: number | undefined
  /** The earliest first. */
  readonly timers: readonly TimerDescription[]
  readonly waiting: number
  /** Why its messages wait for other code, if they do. */
  readonly held: string | undefined
}

/** The names of the kinds that have topics, in order. */
export async function listEntityKinds(
  client: Client,
  options: CallOptions = {},
): Promise<string[]> {
  const topics = await client.admin.listTopics(options)
  return topics.flatMap(({ name }) => kindOfInbox(name) ?? []).sort()
}

/** Reads the last records of each changelog partition. Rejects with UNKNOWN_TOPIC_OR_PARTITION for an unknown kind. */
export function describeEntityKind(
  client: Client,
  name: string,
  options: PartialOptions = {},
): Promise<EntityKindDescription> {
  return withinLimits(client, options, async (signal) => {
    const { group, inbox, changelog: topic } = namesOf(name)
    const length = await partitionCount(client, name)
    const numbers = Array.from({ length }, (_, partition) => partition)
    const lookUp = lookUpOptions(options, signal)
    const progresses = await readProgresses(client, { name: topic, partitions: length }, lookUp)
    const described = await describeGroup(client, group, lookUp)
    const ends = await client.admin.listOffsets(
      numbers.map((partition) => ({ topic: inbox, partition })),
      'latest',
      lookUp,
    )
    const partitions = numbers.map((partition): EntityPartitionDescription => {
      const isHere = (place: { topic: string; partition: number }): boolean =>
        place.topic === inbox && place.partition === partition
      const figures: Partial<EntityProgress> & InputProgress = progresses[partition] ?? {}
      const { committed, lag } = described?.offsets.find(isHere) ?? {}
      const taken = BigInt(figures.offset ?? 0)
      const end = ends.find(isHere)?.offset ?? taken
      // The lag leaves markers out. What was committed after the figures were read still counts as backlog.
      const moved = (committed ?? taken) - taken
      const correction = moved < 0n ? -BigInt(figures.aheadOfGroup ?? 0) : moved
      // A transaction can end in the changelog before it does in the group, whose lag is then too large.
      const most = Number(end - taken)
      const backlog = lag === undefined ? most : Math.min(most, Number(lag + correction))
      const totals = totalsOf([
        progresses[partition] === null
          ? null
          : {
              ...figures,
              backlog: described === null || !ends.some(isHere) ? null : Math.max(0, backlog),
              nextTimerAt: figures.nextTimerAt ?? undefined,
            },
      ])
      return { partition, owner: ownerOf(described, isHere), ...totals }
    })
    return { name, ...totalsOf(partitions), partitions }
  })
}

/** Reads the entity's partition of the changelog from its start. */
export function readEntity(
  client: Client,
  name: string,
  id: string,
  options: CallOptions = {},
): Promise<EntityDescription> {
  return withinLimits(client, options, async (signal) => {
    checkName(id, 'The id of an entity', ID_BYTES_MAX)
    const partition = partitionOf(id, await partitionCount(client, name))
    const [ofState, ofHold, ofTimers] = [stateKey(id), holdKey(id), timerKey(id, '')]
    const own = new Map<string, Stored>()
    const ofSpilled = spilledPrefix(id)
    const isWaiting = (key: string): boolean => key.startsWith(PARKED) || key.startsWith(ofSpilled)
    const each = (key: string, stored: Stored | null): void => {
      if (stored === null) own.delete(key)
      else if (
        key === ofState ||
        key === ofHold ||
        key.startsWith(ofTimers) ||
        key.startsWith(ofSpilled)
      )
        own.set(key, stored)
      else if (key.startsWith(PARKED) && decodeParked(stored.value)[0].id === id)
        own.set(key, stored)
    }
    await readChangelog(client, { topic: namesOf(name).changelog, partition }, 0n, each, signal)
    const timers = [...own]
      .filter(([key]) => key.startsWith(ofTimers))
      .flatMap(([key, { value }]): TimerDescription | [] => {
        const timer = decodeTimer(value)
        if (timer === undefined) return []
        const { message, args, dueAt, intervalMs, cron, skipMissed = false } = timer
        return {
          name: textIn(key.slice(ofTimers.length)),
          message,
          args,
          dueAt,
          intervalMs: intervalMs ?? undefined,
          cron: cron?.expression,
          timeZone: cron?.timeZone,
          skipMissed,
        }
      })
    const [stored, hold] = [own.get(ofState), own.get(ofHold)]
    return {
      name,
      id,
      partition,
      state: stored && decodeValue(stored.value),
      version: stored && storedShape(stored.headers).version,
      timers: timers.sort((a, b) => a.dueAt - b.dueAt),
      waiting: [...own.keys()].filter(isWaiting).length,
      held: hold && decodeValue<Hold>(hold.value).error,
    }
  })
}

/** A part that is null could not be read. */
function totalsOf(parts: readonly (Partial<KnownTotals> | null)[]): KnownTotals {
  const isUnknown = (name: keyof EntityTotals): boolean =>
    parts.some((part) => part === null || part[name] === null)
  const sum = (name: keyof EntityTotals): number | null =>
    isUnknown(name) ? null : parts.reduce((total, part) => total + (part?.[name] ?? 0), 0)
  const times = parts.flatMap((part) => part?.nextTimerAt ?? [])
  const nextTimerAt = times.length === 0 ? undefined : Math.min(...times)
  return {
    backlog: sum('backlog'),
    entities: sum('entities'),
    timers: sum('timers'),
    waiting: sum('waiting'),
    held: sum('held'),
    handled: sum('handled'),
    failed: sum('failed'),
    deadLetters: sum('deadLetters'),
    nextTimerAt: isUnknown('nextTimerAt') ? null : nextTimerAt,
  }
}

/** The number of partitions that the ids of a kind are spread over. */
export async function partitionCount(client: Client, kind: string): Promise<number> {
  const { inbox, changelog, replies } = namesOf(kind)
  const topics = await Promise.all(
    [inbox, changelog, replies].map((name) => describeGivenTopic(client, name)),
  )
  return Math.min(...topics.map(({ partitions }) => partitions))
}
