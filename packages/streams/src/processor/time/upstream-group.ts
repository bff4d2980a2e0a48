// Asks the brokers how far another processor has come. Its group's offsets say so, also while no process runs it.
import type { Client } from '@actorlog/client'
import { codeOf, messageOf } from '@actorlog/runtime/actors'
import { sleep, warn } from '../../cluster/thread-client.ts'
import { findTopic, partitionsOf } from '../../cluster/topics.ts'
import type { Task } from '../../engine/program/program.ts'
import { decodeFrontier, type Frontier } from '../records/origin.ts'
import { sourceName } from './watermark.ts'

/** The offsets of a processor. */
export interface UpstreamGroup {
  /** By partition. */
  readonly frontiers: readonly (Frontier | undefined)[]
  /** By `sourceName`. */
  readonly offsets: ReadonlyMap<string, bigint>
  readonly inputs: readonly string[]
  /** The processors before it, the furthest first. */
  readonly upstream: readonly string[]
}

/** The end of a partition of a processor's input, with its open transactions. */
export interface InputEnd {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint | undefined
}

/** The shortest pause between two questions about a group. */
export const POLL_MS = 200

/** So long a processor may be behind without a commit, as in a restart. */
const STANDSTILL_MS = 60_000

const NO_GROUP: UpstreamGroup = { frontiers: [], offsets: new Map(), inputs: [], upstream: [] }

/** All tasks of a thread ask for the same, and an older answer only promises less. */
const asked = new WeakMap<Client, Map<string, { at: number; group: Promise<UpstreamGroup> }>>()
const warned = new WeakMap<Client, Set<string>>()
/** By the names of both processors: the sum of the earlier one's offsets, and since when it has been that. */
const standstills = new WeakMap<Client, Map<string, { position: bigint; since: number }>>()

/** Call it while a processor is behind. Its group cannot tell one that is down from one that was renamed or retired. */
export function warnOfStandstill(
  client: Client,
  name: string,
  { offsets }: UpstreamGroup,
  owner: string,
): void {
  const known = standstills.get(client) ?? new Map<string, never>()
  standstills.set(client, known)
  const position = [...offsets.values()].reduce((sum, offset) => sum + offset, 0n)
  const now = client.doors.clock.now()
  const last = known.get(`${name} ${owner}`)
  if (last?.position !== position) known.set(`${name} ${owner}`, { position, since: now })
  else if (now - last.since >= STANDSTILL_MS) {
    last.since = Number.POSITIVE_INFINITY
    warn(
      `The processor '${name}' is behind and makes no progress, and the windows and timers of ${owner} wait for it. Start it; or, if it will not run again, delete its group: actorlog group delete ${name}`,
    )
  }
}

/** One that does not exist, or may not be described, has no partitions. `owner` is who asks. */
export function readGroup(client: Client, name: string, owner: string): Promise<UpstreamGroup> {
  const groups = asked.get(client) ?? new Map<string, never>()
  asked.set(client, groups)
  const at = client.doors.clock.now()
  const last = groups.get(name)
  if (last !== undefined && at - last.at < POLL_MS) return last.group
  const group = describe(client, name).catch((error: unknown) => {
    if (codeOf(error) !== 'GROUP_ID_NOT_FOUND') warnIfRefused(client, name, owner, error)
    return NO_GROUP
  })
  groups.set(name, { at, group })
  return group
}

/** Leaves out an input that is gone, or may not be described. */
export async function listEnds(
  { client, signal }: Pick<Task, 'client' | 'signal'>,
  name: string,
  { inputs }: UpstreamGroup,
  owner: string,
): Promise<InputEnd[]> {
  const lists = inputs.map(async (input) => {
    try {
      const topic = await findTopic(client, input)
      const options = { confirmLeaders: true, signal }
      return topic ? await client.admin.listOffsets(partitionsOf(topic), 'latest', options) : []
    } catch (error) {
      warnIfRefused(client, name, owner, error)
      return []
    }
  })
  return (await Promise.all(lists)).flat()
}

/** The partitions that have not committed up to these ends. */
export function behind({ offsets }: UpstreamGroup, ends: readonly InputEnd[]): Set<number> {
  const lagging = ends.filter(
    ({ topic, partition, offset = 0n }) =>
      (offsets.get(sourceName(topic, partition)) ?? 0n) < offset,
  )
  return new Set(lagging.map(({ partition }) => partition))
}

/** Resolves when a processor, and those before it, have processed what their inputs have now. */
export async function caughtUp(
  task: Task,
  name: string,
  self: string,
  owner: string,
): Promise<void> {
  const { client, signal } = task
  const { upstream } = await readGroup(client, name, owner)
  if ([...upstream, name].includes(self)) return
  for (const each of [...upstream, name]) {
    let group = await readGroup(client, each, owner)
    // With `keyBy`, the first round fills the input of the second.
    for (let round = group.inputs.includes(`${each}-repartition`) ? 2 : 1; round > 0; round--) {
      const ends = await listEnds(task, each, group, owner)
      while (group.inputs.length > 0 && behind(group, ends).size > 0) {
        warnOfStandstill(client, each, group, owner)
        await sleep(client.doors, POLL_MS)
        signal.throwIfAborted()
        group = await readGroup(client, each, owner)
      }
    }
  }
}

async function describe(client: Client, name: string): Promise<UpstreamGroup> {
  const options = { lag: 'offsets', allPartitions: true } as const
  const [{ offsets: all = [] } = {}] = await client.admin.describeGroups([name], options)
  const frontiers: (Frontier | undefined)[] = []
  const offsets = new Map<string, bigint>()
  const inputs = new Set<string>()
  const upstream = new Set<string>()
  for (const { topic, partition, committed, metadata } of all) {
    const frontier = decodeFrontier(metadata)
    frontiers[partition] ??= frontier
    offsets.set(sourceName(topic, partition), committed ?? 0n)
    for (const input of [topic, ...(frontier?.inputs ?? [])]) inputs.add(input)
    for (const each of frontier?.upstream ?? []) upstream.add(each)
  }
  return { frontiers, offsets, inputs: [...inputs], upstream: [...upstream] }
}

/** Throws any other error. */
function warnIfRefused(client: Client, name: string, owner: string, error: unknown): void {
  if (codeOf(error)?.endsWith('_AUTHORIZATION_FAILED') !== true) throw error
  const names = warned.get(client) ?? new Set()
  if (names.has(name)) return
  warned.set(client, names.add(name))
  warn(
    `The records of the processor '${name}' can be late in ${owner}, which cannot see how far it has come. Allow Describe on the group '${name}' and on its inputs: ${messageOf(error)}`,
  )
}
