// `kafka-configs`: --describe and --alter, for the settings of topics, brokers and groups, and for the quotas and SCRAM
// credentials of users and clients.

import { readJavaProperties, usageError, wholeNumber } from '@actorlog/cli/command-parts'
import type { Admin, Client, ConfigChange, QuotaEntity, ScramMechanism } from '@actorlog/client'
import { javaDouble } from '@actorlog/operations/records'
import { listConfigResourcesApi } from '@actorlog/protocol/client'
import { warnOfLiteral } from '@actorlog/user-io/input'
import { type Flags, pairOf } from './flags.ts'
import { type Call, connected, expectNoError, inHashOrder, print, type Script } from './script.ts'

const TYPES = ['topic', 'broker', 'group', 'client-metrics', 'user', 'client', 'ip'] as const
const DEFAULT_FLAGS = ['broker-defaults', 'user-defaults', 'client-defaults', 'ip-defaults']
const ACTIONS = { describe: [], alter: ['add-config', 'add-config-file', 'delete-config'] }
/** The source of the settings that an entity has of its own. */
const OWN_SOURCES = {
  topic: 'DYNAMIC_TOPIC_CONFIG',
  broker: 'DYNAMIC_BROKER_CONFIG',
  group: 'GROUP_CONFIG',
  'client-metrics': 'DYNAMIC_CLIENT_METRICS_CONFIG',
}
/** The type of resource in ListConfigResources. */
const CLIENT_METRICS = 16

/** The name is null for the default of all entities of the type, and undefined for each of them. */
interface Entity {
  readonly type: (typeof TYPES)[number]
  readonly name: string | null | undefined
}
/** New values by key; null deletes. */
type Changes = ReadonlyMap<string, string | null>

export const configs: Script = {
  flags: {
    switches: [...Object.keys(ACTIONS), 'all', 'force', 'entity-default', ...DEFAULT_FLAGS],
    valued: ['entity-type', 'entity-name', ...TYPES, ...ACTIONS.alter],
  },
  async run(call) {
    const action = call.flags.action(ACTIONS)
    const entities = entitiesOf(call.flags)
    const [{ type, name }] = entities
    if (action === 'describe') {
      return await connected(call, (client) =>
        hasQuotas(type)
          ? describeQuotas(call, client.admin, entities)
          : describeSettings(call, client, type, name),
      )
    }
    if (entities.some((entity) => entity.name === undefined))
      throw usageError('--alter needs --entity-name or --entity-default')
    const changes = changesOf(call)
    await connected(call, ({ admin }) =>
      hasQuotas(type)
        ? alterQuotas(admin, entities, changes)
        : admin.alterConfigs({ type, name: name ?? '' }, [...changes].map(configChange)),
    )
    const what =
      name === null
        ? `default config for ${pluralOf(type)} in the cluster`
        : `config for ${singularOf(type)} ${name}`
    print(call, `Completed updating ${what}.`)
  },
}

function hasQuotas(type: Entity['type']): type is 'user' | 'client' | 'ip' {
  return !(type in OWN_SOURCES)
}

const singularOf = (type: Entity['type']): string => type.replace(/s$/, '')
const pluralOf = (type: Entity['type']): string => `${singularOf(type)}s`

function entitiesOf(flags: Flags): [Entity, ...Entity[]] {
  const names = flags.given.filter(({ name }) => /^entity-(name|default)$/.test(name))
  const typed = flags.all('entity-type').map((word, at): Entity => {
    const type = TYPES.find((each) => pluralOf(each) === word)
    if (type === undefined)
      throw usageError(
        `--entity-type ${word} is not supported; these are: ${TYPES.map(pluralOf).join(', ')}`,
      )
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
  if (first.name === null && first.type !== 'broker' && !hasQuotas(first.type))
    throw usageError(`--entity-default cannot be used with ${pluralOf(first.type)}`)
  return all
}

function changesOf({ flags, warn, container }: Call): Changes {
  const deleted = flags.all('delete-config').flatMap((list) => list.split(','))
  const changes = new Map<string, string | null>(deleted.map((key) => [key.trim(), null]))
  const file = flags.one('add-config-file')
  if (file !== undefined && flags.has('add-config'))
    throw usageError('--alter takes only one of --add-config, --add-config-file')
  for (const [key, value] of file === undefined ? [] : readJavaProperties(file, warn, container)) {
    warnOfLiteral(file ?? '', key, value, warn)
    changes.set(key, value)
  }
  // A comma inside square brackets belongs to the value.
  for (const word of flags.one('add-config')?.split(/,(?![^[]*\])/) ?? []) {
    const [key, value] = pairOf(word, '--add-config')
    changes.set(key, value.trim().replace(/^\[(.*)\]$/s, '$1'))
  }
  if (changes.size === 0)
    throw usageError('--alter needs --add-config, --add-config-file or --delete-config')
  return changes
}

function configChange([name, value]: readonly [string, string | null]): ConfigChange {
  return value === null ? { name, operation: 'delete' } : { name, operation: 'set', value }
}

async function describeSettings(
  call: Call,
  client: Client,
  type: keyof typeof OWN_SOURCES,
  given: Entity['name'],
): Promise<void> {
  const { admin } = client
  const showsAll = call.flags.has('all')
  const known = await namesOf(client, type)
  for (const name of given === undefined ? known : [given]) {
    const resource = { type, name: name ?? '' }
    const source = name === null ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : OWN_SOURCES[type]
    const isKnown = known.includes(name)
    // A group can have settings before it exists.
    const all =
      isKnown || type === 'group' ? await admin.describeConfigs(resource, { synonyms: true }) : []
    const own = all.filter((setting) => setting.source === source)
    if (!isKnown && own.length === 0)
      return print(
        call,
        `The ${singularOf(type)} '${name}' doesn't exist and doesn't have dynamic config.`,
      )
    const heading = `${showsAll ? 'All' : 'Dynamic'} configs for ${singularOf(type)} ${name} are:`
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

async function namesOf(client: Client, type: keyof typeof OWN_SOURCES): Promise<(string | null)[]> {
  const { admin } = client
  if (type === 'client-metrics') {
    const request = { resourceTypes: [CLIENT_METRICS] }
    const response = expectNoError(await client.request(listConfigResourcesApi, request))
    return response.configResources.map(({ resourceName }) => resourceName)
  }
  if (type === 'broker')
    return [...(await admin.describeCluster()).brokers.map(({ id }) => `${id}`), null]
  const names =
    type === 'topic'
      ? (await admin.listTopics({ internal: true })).map(({ name }) => name)
      : (await admin.listGroups()).map(({ group }) => group)
  return inHashOrder(names, (name) => name)
}

const quotaField = (type: Entity['type']): keyof QuotaEntity =>
  type === 'user' || type === 'ip' ? type : 'clientId'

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
    const who = Object.entries({
      'user-principal': entity.user,
      'client-id': entity.clientId,
      ip: entity.ip,
    })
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

async function alterQuotas(
  admin: Admin,
  entities: readonly Entity[],
  changes: Changes,
): Promise<void> {
  const mechanisms: readonly ScramMechanism[] = ['SCRAM-SHA-256', 'SCRAM-SHA-512']
  const changed = mechanisms.filter((each) => changes.has(each))
  if (changed.length === 0) {
    const entity = Object.fromEntries(entities.map(({ type, name }) => [quotaField(type), name]))
    const values = [...changes].map(([key, value]) => {
      if (value === null || /^\d+(\.\d+)?(e\d+)?$/i.test(value))
        return [key, value && Number(value)]
      throw usageError(`the quota ${key} must be a number`)
    })
    return await admin.alterQuotas(entity, Object.fromEntries(values))
  }
  const [{ type, name: user } = {}, second] = entities
  if (type !== 'user' || !user || second !== undefined || changes.size > changed.length)
    throw usageError('SCRAM credentials are changed without quotas, and for one named user')
  // All are checked before the first is changed.
  const credentials = changed.map((mechanism) => ({
    mechanism,
    given: credentialOf(mechanism, changes.get(mechanism)),
  }))
  for (const { mechanism, given } of credentials) {
    if (given === undefined) await admin.deleteUserPassword(user, mechanism)
    else await admin.setUserPassword({ user, mechanism, ...given })
  }
}

/** Undefined for one that is deleted. */
function credentialOf(
  mechanism: ScramMechanism,
  value: string | null | undefined,
): { password: string; iterations: number } | undefined {
  if (value === null) return undefined
  const [, count, password] =
    /^(?:iterations=(?:-1|(\d+)),)?password=(.*)$/s.exec(value ?? '') ?? []
  if (password === undefined) throw usageError(`expected ${mechanism}=[iterations=N,password=TEXT]`)
  return { password, iterations: wholeNumber(count, 'iterations', { min: 1 }) ?? 4096 }
}
