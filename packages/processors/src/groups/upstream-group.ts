// Asks the brokers how far another processor has come. Its group's offsets say so, also while no process runs it.
import type { Client } from '@actorlog/client'
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import { findTopic, isFirst, partitionsOf, warn } from '@actorlog/stateful-engine/cluster'
import { decodeLineageProgress, type LineageProgress } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { decodeFrontier, type Frontier } from '../records/origin.ts'
import { SharedAnswers } from '../records/shared-answers.ts'
import { sourceName } from '../records/watermark.ts'

/** The offsets of a processor, or of a kind of entity. */
export interface UpstreamGroup {
  /** By partition. */
  readonly frontiers: readonly (Frontier | undefined)[]
  readonly lineages: readonly (LineageProgress | undefined)[]
  /** By `sourceName`. */
  readonly offsets: ReadonlyMap<string, bigint>
  readonly inputs: readonly string[]
  /** The processors before it, the furthest first. */
  readonly upstream: readonly string[]
  /** The processors that fill its tables. */
  readonly fillers: readonly string[]
  /** The error, if it may not be described. */
  readonly refusal?: unknown
}

/** The processor that asks. */
export interface GroupReader {
  readonly owner: string
  /** Throws the refusal of an ACL. Without it a warning is given, and what cannot be seen is left out. */
  refused?(name: string, error: unknown): never
}

/** The end of a partition of a processor's input, with its open transactions. */
export interface InputEnd {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint | undefined
}

/** The shortest pause between two questions about a group. */
export const POLL_MS = 200

/** An older answer only promises less. */
const groups = new SharedAnswers(describe)

/** One that does not exist, or may not be described, has no partitions. `reader` is told of a refusal. */
export async function readGroup(
  client: Client,
  name: string,
  reader?: GroupReader,
  ageMsMax: number = POLL_MS,
): Promise<UpstreamGroup> {
  const group = await groups.get(client, name, ageMsMax)
  if (reader && group.refusal !== undefined) warnIfRefused(client, name, reader, group.refusal)
  return group
}

/** Leaves out an input that is gone, or may not be described. */
export async function listEnds(
  { client, signal }: Pick<Task, 'client' | 'signal'>,
  name: string,
  { inputs }: Pick<UpstreamGroup, 'inputs'>,
  reader: GroupReader,
): Promise<InputEnd[]> {
  const lists = inputs.map(async (input) => {
    try {
      const topic = await findTopic(client, input)
      const options = { confirmLeaders: true, signal }
      return topic ? await client.admin.listOffsets(partitionsOf(topic), 'latest', options) : []
    } catch (error) {
      warnIfRefused(client, name, reader, error)
      return []
    }
  })
  return (await Promise.all(lists)).flat()
}

export function unreached({ offsets }: UpstreamGroup, ends: readonly InputEnd[]): InputEnd[] {
  return ends.filter(
    ({ topic, partition, offset = 0n }) =>
      (offsets.get(sourceName(topic, partition)) ?? 0n) < offset,
  )
}

export function sumOf(offsets: UpstreamGroup['offsets']): bigint {
  return [...offsets.values()].reduce((sum, offset) => sum + offset, 0n)
}

/**
 * A processor passes the markers and aborted records behind its last record only once in each `idleTimeout`, so an end
 * is moved back to that record. That needs the permission `Read`; without it the wait takes longer.
 */
export async function withoutMarkers(
  { client, signal }: Task,
  ends: readonly InputEnd[],
): Promise<readonly InputEnd[]> {
  const list = async (
    given: readonly InputEnd[],
    at: 'latest' | { last: number },
  ): Promise<Map<string, bigint | undefined>> => {
    const places = given.map(({ topic, partition }) => ({ topic, partition }))
    const listed = await client.admin
      .listOffsets(places, at, { isolation: 'read_committed', signal })
      .catch((error: unknown) => (isRefusal(error) ? [] : Promise.reject(error)))
    return new Map(listed.map((it) => [sourceName(it.topic, it.partition), it.offset]))
  }
  const stable = await list(ends, 'latest')
  // The records of a transaction that is open before the end may still come.
  const settled = ends.filter(
    ({ topic, partition, offset = 0n }) =>
      (stable.get(sourceName(topic, partition)) ?? 0n) >= offset,
  )
  if (settled.length === 0) return ends
  const offsets = await list(settled, { last: 1 })
  return ends.map((end) => {
    const last = offsets.get(sourceName(end.topic, end.partition))
    return last !== undefined && last < (end.offset ?? 0n) ? { ...end, offset: last + 1n } : end
  })
}

/** Whether an ACL has refused the call. */
export function isRefusal(error: unknown): boolean {
  return codeOf(error)?.endsWith('_AUTHORIZATION_FAILED') === true
}

async function describe(client: Client, name: string): Promise<UpstreamGroup> {
  let refusal: unknown
  const all = await client.committedOffsets(name).catch((error: unknown) => {
    refusal = error
    return isRefusal(error) ? [] : Promise.reject(error)
  })
  const frontiers: (Frontier | undefined)[] = []
  const lineages: (LineageProgress | undefined)[] = []
  for (const { partition, metadata } of all) {
    frontiers[partition] ??= decodeFrontier(metadata)
    if (frontiers[partition] === undefined) lineages[partition] = decodeLineageProgress(metadata)
  }
  const offsets = new Map(all.map((it) => [sourceName(it.topic, it.partition), it.offset]))
  const topics = all.flatMap((it) => [it.topic, ...(frontiers[it.partition]?.inputs ?? [])])
  const upstream = [...new Set(frontiers.flatMap((it) => it?.upstream ?? []))]
  const fillers = [...new Set(frontiers.flatMap((it) => it?.fillers ?? []))]
  return { frontiers, lineages, offsets, inputs: [...new Set(topics)], upstream, fillers, refusal }
}

/** Throws any other error. */
export function warnIfRefused(
  client: Client,
  name: string,
  { owner, refused }: GroupReader,
  error: unknown,
): void {
  if (!isRefusal(error)) throw error
  refused?.(name, error)
  if (!isFirst(client, `${name} may not be described`)) return
  warn(
    `The records of the processor '${name}' can be late in ${owner}, or missed by its lookups, since it cannot see how far it has come. Allow Describe on the group '${name}' and on its inputs: ${messageOf(error)}`,
  )
}
