// Removes what tests leave in a cluster: topics, groups, and settings changed while it ran.

import { awaitMetadata, type Cluster as Brokers } from '@actorlog/broker'
import {
  ActorlogError,
  type Admin,
  type CallOptions,
  type Client,
  type ConfigChange,
  type ConfigResource,
  Deadline,
  type GroupListing,
  nodeDoors,
} from '@actorlog/client'
import { notesOf } from '@actorlog/cluster-history/facts'
import { faultsOf } from '@actorlog/fault-injector'
import type { ResetOptions } from '@actorlog/operations'
import { keepingSchemaIds } from '../schemas/keep-ids.ts'
import { emptyTopics } from './empty-topics.ts'
import { brokersUntil } from './until.ts'

/** The settings of all brokers that a cluster has stored, by name. */
export type StoredDefaults = ReadonlyMap<string, string | null>

/** What a reset works on. */
export interface ResetTarget {
  readonly brokers: Brokers
  /** Called when the faults are healed, since none might get through before. */
  readonly connect: () => Promise<Client> | Client
  readonly defaults: StoredDefaults
  /** Creates again what the command that started the cluster has created. */
  readonly provide: (admin: Admin) => Promise<void>
}

const GROUPS_AT_ONCE = 100
const allBrokers: ConfigResource = { type: 'broker', name: '' }
const storedSources = {
  broker: /^DYNAMIC_BROKER_CONFIG$/,
  group: /GROUP_CONFIG$/,
  defaults: /^DYNAMIC_DEFAULT_BROKER_CONFIG$/,
}

/** What `restoreBrokers` restores. Even a new cluster has one: `min.insync.replicas`. */
export function storedDefaults(admin: Admin, call: CallOptions = {}): Promise<StoredDefaults> {
  return stored(admin, allBrokers, storedSources.defaults, call)
}

/** The end of the reset that runs on a cluster. A second one beside it would delete what the first creates again. */
const running = new WeakMap<Brokers, Promise<unknown>>()

/** Waits for other resets. Throws NON_EMPTY_GROUP, after doing all else, if groups keep their members. */
export async function resetCluster(target: ResetTarget, options: ResetOptions): Promise<void> {
  const { keepTopics = false, ...call } = options
  if (typeof keepTopics !== 'boolean')
    throw new ActorlogError('INVALID_ARGUMENT', 'reset: keepTopics must be true or false')
  const { brokers } = target
  const deadline = new Deadline(nodeDoors(), call, '30s')
  while (running.has(brokers)) await deadline.race(async () => await running.get(brokers))
  const reset = resetAlone(target, keepTopics, call).finally(() => running.delete(brokers))
  running.set(brokers, Promise.allSettled([reset]))
  await reset
}

async function resetAlone(
  target: ResetTarget,
  keepTopics: boolean,
  call: CallOptions,
): Promise<void> {
  const { brokers } = target
  await faultsOf(brokers).healAll()
  const client = await target.connect()
  await brokersUntil(brokers, client).healthy(call)
  await client.closeConsumers()
  await awaitMetadata(brokers)
  const busy: string[] = []
  await keepingSchemaIds(client, call, async () => {
    busy.push(...(await removeGroups(brokers, client.admin, call)))
    await (keepTopics ? emptyTopics(brokers, client.admin, call) : removeTopics(client.admin, call))
    if (!(await hasFirstSettings(target))) await restoreBrokers(client.admin, target.defaults, call)
    await awaitMetadata(brokers)
  })
  await target.provide(client.admin)
  await awaitMetadata(brokers)
  await notesOf(brokers).mark()
  if (busy.length === 0) return
  throw new ActorlogError(
    'NON_EMPTY_GROUP',
    `reset: groups still have members: ${busy.join(', ')}`,
    {
      hint: 'disconnect the consumers of other clients first',
    },
  )
}

/** Resolves with the groups that have kept their members. */
async function removeGroups(brokers: Brokers, admin: Admin, call: CallOptions): Promise<string[]> {
  const busy: string[] = []
  const groups = await admin.listGroups(call)
  // Before the topics, whose deletion lets groups without members expire with their settings left behind.
  const settings = await brokers.measures.storedSettings()
  const configured = new Set(settings.flatMap((each) => each.groups))
  for (const { group: name } of groups)
    if (settings.length === 0 || configured.has(name))
      await restore(admin, { type: 'group', name }, storedSources.group, new Map(), call)
  for (let at = 0; at < groups.length; at += GROUPS_AT_ONCE) {
    const removals = groups
      .slice(at, at + GROUPS_AT_ONCE)
      .map((each) => removeGroup(admin, each, call))
    // After a failure, no removal may go on into the next test.
    await Promise.allSettled(removals)
    busy.push(...(await Promise.all(removals)).flat())
  }
  return busy
}

async function removeTopics(admin: Admin, call: CallOptions): Promise<void> {
  const topics = (await admin.listTopics(call)).map(({ name }) => name)
  if (topics.length > 0) await admin.deleteTopics(topics, call)
}

/** Resolves with its name if it has kept its members. */
async function removeGroup(
  admin: Admin,
  { group, type, state }: Pick<GroupListing, 'group' | 'type' | 'state'>,
  call: CallOptions,
): Promise<string[]> {
  try {
    // Static members never leave, and neither do those whose process or coordinator has died.
    if (type !== 'share' && state !== 'Empty') await admin.removeGroupMembers(group, call)
    await admin.deleteGroups([group], call)
  } catch (error) {
    const code = error instanceof ActorlogError ? error.code : undefined
    // A member may have joined since the groups were listed.
    if (code === 'NON_EMPTY_GROUP')
      return state === 'Empty'
        ? await removeGroup(admin, { group, type, state: '' }, call)
        : [group]
    if (code !== 'GROUP_ID_NOT_FOUND') throw error
  }
  return []
}

/** Few tests change a broker's settings, and describing all of them would take a quarter of a reset's time. */
async function hasFirstSettings({ brokers, defaults }: ResetTarget): Promise<boolean> {
  const all = await brokers.measures.storedSettings()
  const isFirst = ({ own, shared }: (typeof all)[number]): boolean =>
    own.length === 0 &&
    shared.length === defaults.size &&
    shared.every(([name, value]) => defaults.get(name) === value)
  return all.length === brokers.brokers.length && all.every(isFirst)
}

async function restoreBrokers(
  admin: Admin,
  defaults: StoredDefaults,
  call: CallOptions,
): Promise<void> {
  for (const { id } of (await admin.describeCluster(call)).brokers) {
    await restore(admin, { type: 'broker', name: `${id}` }, storedSources.broker, new Map(), call)
  }
  await restore(admin, allBrokers, storedSources.defaults, defaults, call)
}

async function restore(
  admin: Admin,
  resource: ConfigResource,
  source: RegExp,
  wanted: StoredDefaults,
  call: CallOptions,
): Promise<void> {
  const found = await stored(admin, resource, source, call)
  const changes = [...new Set([...found.keys(), ...wanted.keys()])].flatMap(
    (name): ConfigChange[] => {
      const value = wanted.get(name)
      if (value === undefined) return [{ name, operation: 'delete' }]
      // A sensitive value cannot be read, and so not be restored.
      return value === null || value === found.get(name) ? [] : [{ name, operation: 'set', value }]
    },
  )
  if (changes.length > 0) await admin.alterConfigs(resource, changes, call)
}

async function stored(
  admin: Admin,
  resource: ConfigResource,
  source: RegExp,
  call: CallOptions,
): Promise<StoredDefaults> {
  const all = await admin.describeConfigs(resource, call)
  return new Map(
    all.filter((each) => source.test(each.source)).map(({ name, value }) => [name, value]),
  )
}
