// `kafka-configs`: --describe and --alter, for the settings of topics, brokers and groups, and for the quotas and SCRAM
// credentials of users and clients.

import type { Admin, ConfigChange, QuotaEntity, ScramMechanism } from '@actorlog/client'
import { usageError } from '../../library/command-error.ts'
import { wholeNumber } from '../globals.ts'
import { type Flags, pairOf } from './flags.ts'
import { type Call, connected, inHashOrder, print, type Script } from './script.ts'

const TYPES = ['topic', 'broker', 'group', 'user', 'client'] as const
const DEFAULT_FLAGS = ['broker-defaults', 'user-defaults', 'client-defaults']
const ACTIONS = { describe: ['all'], alter: ['add-config', 'delete-config'] }
/** The source of the settings that an entity has of its own. */
const OWN_SOURCES = {
  topic: 'DYNAMIC_TOPIC_CONFIG',
  broker: 'DYNAMIC_BROKER_CONFIG',
  group: 'GROUP_CONFIG',
}

/** The name is null for the default of all entities of the type, and undefined for each of them. */
interface Entity {
  readonly type: (typeof TYPES)[number]
  readonly name: string | null | undefined
}
/** New values by key; null deletes. */
type Changes = ReadonlyMap<string, string | null>

export const configs: Script = {
  flags: {
    switches: [...Object.keys(ACTIONS), 'all', 'entity-default', ...DEFAULT_FLAGS],
    valued: ['entity-type', 'entity-name', ...TYPES, ...ACTIONS.alter],
  },
  async run(call) {
    const action = call.flags.action(ACTIONS)
    const entities = entitiesOf(call.flags)
    const [{ type, name }] = entities
    if (action === 'describe') {
      return await connected(call, ({ admin }) =>
        type === 'user' || type === 'client'
          ? describeQuotas(call, admin, entities)
          : describeSettings(call, admin, type, name),
      )
    }
    if (entities.some((entity) => entity.name === undefined))
      throw usageError('--alter needs --entity-name or --entity-default')
    const changes = changesOf(call.flags)
    await connected(call, ({ admin }) =>
      type === 'user' || type === 'client'
        ? alterQuotas(admin, entities, changes)
        : admin.alterConfigs({ type, name: name ?? '' }, [...changes].map(configChange)),
    )
    const what =
      name === null ? `default config for ${type}s in the cluster` : `config for ${type} ${name}`
    print(call, `Completed updating ${what}.`)
  },
}

function entitiesOf(flags: Flags): [Entity, ...Entity[]] {
  const names = flags.given.filter(({ name }) => /^entity-(name|default)$/.test(name))
  const typed = flags.all('entity-type').map((word, at): Entity => {
    const type = TYPES.find((each) => `${each}s` === word)
    if (type === undefined)
      throw usageError(`--entity-type ${word} is not supported; these are: ${TYPES.join('s, ')}s`)
    return { type, name: names[at] && (names[at].value ?? null) }
  })
  const short = TYPES.filter((type) => flags.has(type, `${type}-defaults`))
  const [first, ...rest] = [
    ...typed,
    ...short.map((type) => ({ type, name: flags.one(type) ?? null })),
  ]
  if (first === undefined || names.length > typed.length)
    throw usageError('each entity needs an --entity-type, or a flag such as --topic')
  const all: [Entity, ...Entity[]] = [first, ...rest]
  if (rest.length > 0 && `${all.map(({ type }) => type).sort()}` !== 'client,user')
    throw usageError('only a user and a client can be named together')
  if (all.some(({ name }) => name === '')) throw usageError('--entity-name cannot be empty')
  if (first.name === null && (first.type === 'topic' || first.type === 'group'))
    throw usageError(`--entity-default cannot be used with ${first.type}s`)
  return all
}

function changesOf(flags: Flags): Changes {
  const deleted = flags.all('delete-config').flatMap((list) => list.split(','))
  const changes = new Map<string, string | null>(deleted.map((key) => [key.trim(), null]))
  // A comma inside square brackets belongs to the value.
  for (const word of flags.one('add-config')?.split(/,(?![^[]*\])/) ?? []) {
    const [key, value] = pairOf(word, '--add-config')
    changes.set(key, value.trim().replace(/^\[(.*)\]$/s, '$1'))
  }
  if (changes.size === 0) throw usageError('--alter needs --add-config or --delete-config')
  return changes
}

function configChange([name, value]: readonly [string, string | null]): ConfigChange {
  return value === null ? { name, operation: 'delete' } : { name, operation: 'set', value }
}

async function describeSettings(
  call: Call,
  admin: Admin,
  type: keyof typeof OWN_SOURCES,
  given: Entity['name'],
): Promise<void> {
  const showsAll = call.flags.has('all')
  const known = await namesOf(admin, type)
  for (const name of given === undefined ? known : [given]) {
    const resource = { type, name: name ?? '' }
    const source = name === null ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : OWN_SOURCES[type]
    const isKnown = known.includes(name)
    // A group can have settings before it exists.
    const all =
      isKnown || type === 'group' ? await admin.describeConfigs(resource, { synonyms: true }) : []
    const own = all.filter((setting) => setting.source === source)
    if (!isKnown && own.length === 0)
      return print(call, `The ${type} '${name}' doesn't exist and doesn't have dynamic config.`)
    const heading = `${showsAll ? 'All' : 'Dynamic'} configs for ${type} ${name} are:`
    print(call, name === null ? 'Default configs for brokers in the cluster are:' : heading)
    for (const it of (showsAll ? all : own).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const synonyms = (it.synonyms ?? []).map(
        ({ source, name, value }) =>
          `${source.replace(/^GROUP/, 'DYNAMIC_GROUP')}:${name}=${value}`,
      )
      print(
        call,
        `  ${it.name}=${it.value} sensitive=${it.sensitive} synonyms={${synonyms.join(', ')}}`,
      )
    }
  }
}

async function namesOf(admin: Admin, type: keyof typeof OWN_SOURCES): Promise<(string | null)[]> {
  if (type === 'broker')
    return [...(await admin.describeCluster()).brokers.map(({ id }) => `${id}`), null]
  const names =
    type === 'topic'
      ? (await admin.listTopics({ internal: true })).map(({ name }) => name)
      : (await admin.listGroups()).map(({ group }) => group)
  return inHashOrder(names, (name) => name)
}

const quotaField = (type: Entity['type']): keyof QuotaEntity =>
  type === 'user' ? 'user' : 'clientId'

async function describeQuotas(
  call: Call,
  admin: Admin,
  entities: readonly Entity[],
): Promise<void> {
  for (const { entity, values } of await admin.listQuotas()) {
    const parts = Object.values(entity).filter((name) => name !== undefined)
    const isMeant = entities.every(({ type, name }) => {
      const its = entity[quotaField(type)]
      return its !== undefined && (name === undefined || name === its)
    })
    if (!isMeant || parts.length !== entities.length) continue
    const who = Object.entries({ 'user-principal': entity.user, 'client-id': entity.clientId })
      .filter(([, name]) => name !== undefined)
      .map(([kind, name]) => (name === null ? `the default ${kind}` : `${kind} '${name}'`))
    const limits = inHashOrder(Object.entries(values), ([key]) => key, 1)
    const shown = limits.map(([key, value]) => `${key}=${javaDouble(value)}`)
    print(call, `Quota configs for ${who.join(', ')} are ${shown.join(', ')}`)
  }
  const [only, second] = entities
  if (only?.type !== 'user' || only.name === null || second !== undefined) return
  for (const { user, credentials } of await admin.listUsers()) {
    const shown = credentials.map((it) => `${it.mechanism}=iterations=${it.iterations}`)
    if (user === (only.name ?? user))
      print(call, `SCRAM credential configs for user-principal '${user}' are ${shown.join(', ')}`)
  }
}

function javaDouble(value: number): string {
  const text = value < 1e7 ? `${value}` : value.toExponential().replace('e+', 'E')
  return text.replace(/^\d+(?=E|$)/, '$&.0')
}

async function alterQuotas(
  admin: Admin,
  entities: readonly Entity[],
  changes: Changes,
): Promise<void> {
  const mechanisms: readonly ScramMechanism[] = ['SCRAM-SHA-256', 'SCRAM-SHA-512']
  const mechanism = mechanisms.find((each) => changes.has(each))
  if (mechanism === undefined) {
    const entity = Object.fromEntries(entities.map(({ type, name }) => [quotaField(type), name]))
    const values = [...changes].map(([key, value]) => {
      if (value === null || /^\d+(\.\d+)?(e\d+)?$/i.test(value))
        return [key, value && Number(value)]
      throw usageError(`the quota ${key} must be a number`)
    })
    return await admin.alterQuotas(entity, Object.fromEntries(values))
  }
  const [{ type, name: user } = {}, second] = entities
  if (type !== 'user' || !user || second !== undefined || changes.size > 1)
    throw usageError('a SCRAM credential is changed alone, and for one named user')
  const value = changes.get(mechanism)
  if (value === null) return await admin.deleteUserPassword(user, mechanism)
  const [, count, password] = /^(?:iterations=(\d+),)?password=(.*)$/s.exec(value ?? '') ?? []
  if (password === undefined) throw usageError(`expected ${mechanism}=[iterations=N,password=TEXT]`)
  const iterations = wholeNumber(count, 'iterations', { min: 1 }) ?? 4096
  await admin.setUserPassword({ user, mechanism, password, iterations })
}
