// Creates, checks and trims the topics of a program.
import { ActorlogError, type Client } from '@actorlog/client'
import { codeOf, invalid, messageOf } from '@actorlog/runtime/actors'
import { warn } from '../../cluster/thread-client.ts'
import { describeTopic, onceKnown, partitionsOf, type TopicIdentity } from '../../cluster/topics.ts'
import type { Program } from '../program/program.ts'
import { type Progress, progressByInput, readProgress } from '../store/read-changelog.ts'
import { partitionsChanged } from './input-position.ts'

const warned = new WeakSet<Client>()
/** The runs of `checkOtherPartitions` that are under way. */
const partitionChecks = new WeakMap<Client, Map<string, Promise<void>>>()

/** The runs of `prepareForTask` that are under way. */
const preparing = new WeakMap<Client, Map<Program, ReturnType<Program['prepare']>>>()
/** For each program, the partitions whose next task needs no such run, and the result that stands for it. */
const handedOver = new WeakMap<Client, Map<Program, HandedOver>>()

interface HandedOver {
  readonly partitions: Set<number>
  readonly fixed: number | undefined
}

/** How a program's work is divided. */
export interface Division {
  /** In the order of `Program.inputs`. */
  readonly inputs: readonly TopicIdentity[]
  /** The input whose partitions the group assigns. */
  readonly topic: string
  /** How many of them are in use. */
  readonly partitions: number
  /** That number, if the program has fixed it. */
  readonly fixed: number | undefined
}

export function describeInputs(client: Client, { inputs }: Program): Promise<TopicIdentity[]> {
  return Promise.all(inputs.map((name) => describeTopic(client, name)))
}

/** The member has just prepared the topics for these partitions, so their first tasks on its thread need not. */
export function notePrepared(
  client: Client,
  program: Program,
  { fixed }: Division,
  partitions: readonly number[],
): void {
  const all = handedOver.get(client) ?? new Map<Program, HandedOver>()
  handedOver.set(client, all.set(program, { partitions: new Set(partitions), fixed }))
}

/** The partitions that arrive together share one run, as each of its responses lists them all. */
export function prepareForTask(
  client: Client,
  program: Program,
  partition: number,
): ReturnType<Program['prepare']> {
  const known = handedOver.get(client)?.get(program)
  if (known?.partitions.delete(partition) === true) return Promise.resolve(known.fixed)
  const running = preparing.get(client) ?? new Map<Program, ReturnType<Program['prepare']>>()
  const prepared =
    running.get(program) ??
    program.prepare(client, program.topics).finally(() => running.delete(program))
  preparing.set(client, running.set(program, prepared))
  return prepared
}

/** Gives the changelog a partition for each that is in use. */
export async function prepareTopics(client: Client, program: Program): Promise<Division> {
  const fixed = await program.prepare(client, program.topics)
  const [inputs, changelog] = await Promise.all([
    describeInputs(client, program),
    onceKnown(client, () => describeTopic(client, program.changelog)),
  ])
  const [input] = inputs.toSorted((a, b) => b.partitions - a.partitions)
  if (input === undefined) throw invalid(`There is no input for ${program.owner}.`)
  const partitions = fixed ?? input.partitions
  const division = { inputs, topic: input.name, partitions, fixed }
  if (changelog.partitions >= partitions) return division
  // The task of a new partition could not know that its keys have a state elsewhere.
  if (program.hasState) {
    const ends = await client.admin.listOffsets(partitionsOf(changelog), 'latest')
    if (ends.some(({ offset }) => offset !== 0n))
      throw partitionsChanged(program.owner, input, changelog.partitions)
  }
  await client.admin.createPartitions(changelog.name, partitions).catch((error: unknown) => {
    // Another member was first.
    if (codeOf(error) !== 'INVALID_PARTITIONS') throw error
  })
  return division
}

/** Throws if a fixed number of partitions is not the stored one. A partition without a progress asks the first. */
export async function checkPartitions(
  client: Client,
  { changelog: topic, owner }: Program,
  partitions: number | undefined,
  progress: Progress | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (partitions === undefined) return
  const stored = (progress ?? (await readProgress(client, { topic, partition: 0 }, signal)))
    ?.partitions
  // Earlier releases could store 0, from stale metadata.
  if (stored === undefined || stored === 0 || stored === partitions) return
  throw invalid(
    `The state of ${owner} is spread over ${stored} partitions, but its topics now have ${partitions}, so keys would lose their state. Restore the topics, or use a new name.`,
  )
}

/**
 * For a partition that has had no record, and so has not stored the number of partitions. Throws if that number has
 * changed, as keys whose state is in another partition would begin anew in this one.
 */
export async function checkOtherPartitions(
  client: Client,
  program: Program,
  changelog: TopicIdentity,
  input: TopicIdentity,
): Promise<void> {
  if (!program.hasState) return
  // Before the first commit, only the changelog shows how many partitions the program has started with.
  if (changelog.partitions < input.partitions)
    throw partitionsChanged(program.owner, input, changelog.partitions)
  // All partitions of a new processor ask, and would each read all others.
  const checks = partitionChecks.get(client) ?? new Map<string, Promise<void>>()
  partitionChecks.set(client, checks)
  const key = `${changelog.id} ${input.id} ${input.name} ${input.partitions}`
  const check = checks.get(key) ?? compareWithStored(client, program, changelog, input)
  checks.set(key, check)
  try {
    await check
  } finally {
    if (checks.get(key) === check) checks.delete(key)
  }
}

/** The first partition with a state decides. */
async function compareWithStored(
  client: Client,
  program: Program,
  changelog: TopicIdentity,
  input: TopicIdentity,
): Promise<void> {
  for (const place of partitionsOf(changelog)) {
    const progress = await readProgress(client, place)
    if (progress?.slots === 0) continue
    const stored = progressByInput(program, progress).get(input.name)
    const before = stored?.offset === undefined ? undefined : stored.input?.partitions
    if (before === input.partitions) return
    if (before !== undefined) throw partitionsChanged(program.owner, input, before)
  }
}

/** Deletes processed records. Never rejects: the next call deletes them too. */
export async function trim(
  client: Client,
  { name: topic, id }: TopicIdentity,
  partition: number,
  before: bigint,
  signal: AbortSignal,
): Promise<void> {
  try {
    // The offset would mean other records in a new topic of that name.
    if ((await describeTopic(client, topic)).id !== id) return
    await client.admin.deleteRecords([{ topic, partition, before }], { signal })
  } catch (error) {
    const isFinal = error instanceof ActorlogError && /AUTHORIZATION|POLICY/.test(error.code)
    if (!isFinal || warned.has(client)) return
    warned.add(client)
    warn(`The processed records of '${topic}' cannot be deleted, so it grows: ${messageOf(error)}`)
  }
}
