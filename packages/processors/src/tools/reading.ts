// What is committed of processors, for tools. It needs neither their code nor a process that runs them.
import { ActorlogError, type Client, type PartialOptions, userDataOf } from '@actorlog/client'
import {
  describeGivenTopic,
  findTopic,
  type TopicIdentity,
} from '@actorlog/stateful-engine/cluster'
import {
  describeGroup,
  firstProgress,
  lookUpOptions,
  ownerOf,
  type PartitionOwner,
  readProgresses,
  sumOf,
  unlessForeign,
  withinLimits,
} from '@actorlog/stateful-engine/tools'
import { decodeDeclaration } from '../records/declaration.ts'
import type { Progress } from '../time/progress.ts'

/** The figures of a partition, or of a processor. One that is null is unknown. */
export interface ProcessorFigures {
  /** The records of its inputs that were not taken yet. */
  readonly lag: number | null
  readonly blockedKeys: number | null
  /** The records that were taken, and wait for their key. */
  readonly waiting: number | null
  /** When the first timer is due or the first state expires, in ms since 1970. */
  readonly nextTimerAt: number | undefined | null
}

/** A processor, with the sums of its partitions. */
export interface ProcessorDescription extends ProcessorFigures {
  readonly name: string
  readonly inputs: readonly string[]
  readonly partitions: readonly (ProcessorFigures & {
    readonly partition: number
    readonly owner: PartitionOwner
  })[]
}

const CHANGELOG = '-changelog'

/** Rejects with UNKNOWN_TOPIC_OR_PARTITION for an unknown processor. */
export function changelogOf(client: Client, name: string): Promise<TopicIdentity> {
  return describeGivenTopic(client, name + CHANGELOG)
}

/** The names of those that have committed anything or are running, in order. */
export function listProcessors(client: Client, options: PartialOptions = {}): Promise<string[]> {
  return withinLimits(client, options, async (signal) => {
    const lookUp = lookUpOptions(options, signal)
    const names = (await client.admin.listTopics({ signal }))
      .filter(({ name }) => name.endsWith(CHANGELOG))
      .map(({ name }) => name.slice(0, -CHANGELOG.length))
    const found = await Promise.all(names.map((name) => isProcessor(client, name, lookUp)))
    return names.filter((_, at) => found[at]).sort()
  })
}

/** Kafka Streams gives its changelogs such names too. */
async function isProcessor(client: Client, name: string, lookUp: PartialOptions): Promise<boolean> {
  const changelog = await findTopic(client, name + CHANGELOG)
  if (changelog === undefined) return false
  // What is unavailable is missing from the list only if the rest does not decide.
  const unavailable: ActorlogError[] = []
  const onUnavailable =
    lookUp.onUnavailable && ((error: ActorlogError) => void unavailable.push(error))
  const quiet = { ...lookUp, onUnavailable }
  const progress = await firstProgress(client, changelog, quiet).catch(unlessForeign)
  if (progress) return 'streamTime' in progress
  const group = await describeGroup(client, name, quiet).catch(unlessForeign)
  if (group?.members.some((it) => decodeDeclaration(userDataOf(it)) !== undefined)) return true
  for (const error of unavailable) lookUp.onUnavailable?.(error)
  return false
}

/** Reads the last records of each partition of the changelog. */
export function describeProcessor(
  client: Client,
  name: string,
  options: PartialOptions = {},
): Promise<ProcessorDescription> {
  return withinLimits(client, options, async (signal) => {
    const lookUp = lookUpOptions(options, signal)
    const changelog = await changelogOf(client, name)
    const [progresses, group] = await Promise.all([
      readProgresses(client, changelog, lookUp),
      describeGroup(client, name, lookUp),
    ])
    if (group === undefined && progresses.every((it) => it === undefined))
      throw new ActorlogError(
        'UNKNOWN_TOPIC_OR_PARTITION',
        `${changelog.name} is no processor's changelog`,
      )
    const offsets = group?.offsets ?? []
    const partitions = progresses.map((stored, partition) => {
      const isHere = (place: { readonly partition: number }): boolean =>
        place.partition === partition
      const lags = offsets.filter(isHere).map(({ lag }) => (lag === undefined ? null : Number(lag)))
      const progress: Progress = stored ?? {}
      return {
        partition,
        owner: ownerOf(group, isHere),
        lag: offsets.length === 0 ? null : sumOf(lags),
        blockedKeys: stored === null ? null : (progress.blockedKeys ?? 0),
        waiting: stored === null ? null : (progress.waitingRecords ?? 0),
        nextTimerAt: stored === null ? null : (progress.nextTimerAt ?? undefined),
      }
    })
    const times = partitions.flatMap(({ nextTimerAt }) => nextTimerAt ?? [])
    const nextTimerAt = times.length === 0 ? undefined : Math.min(...times)
    return {
      name,
      inputs: [...new Set(offsets.map(({ topic }) => topic))],
      lag: sumOf(partitions.map(({ lag }) => lag)),
      blockedKeys: sumOf(partitions.map(({ blockedKeys }) => blockedKeys)),
      waiting: sumOf(partitions.map(({ waiting }) => waiting)),
      nextTimerAt: progresses.includes(null) ? null : nextTimerAt,
      partitions,
    }
  })
}
