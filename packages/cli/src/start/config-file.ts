// Reads `actorlog.config.{yaml,json,mjs}`: the flags of `start`, broker settings, and the topics, users and ACLs that
// the cluster must have. No error quotes a value, which may be a password.

import { dirname, resolve } from 'node:path'
import type { Acl } from '@actorlog/client'
import { closestName, NEWEST_TOPIC_KEYS, settingText, TOPIC_KEYS } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import * as v from 'valibot'
import { usageError } from '../command-error.ts'
import { denialFault } from '../commands/acl-warnings.ts'
import { readPasswordFile } from '../input/password-file.ts'
import type { Io } from '../io.ts'
import { clusterName } from '../project/name-in-file.ts'
import { contentOf } from './config-content.ts'
import type { Provision } from './provision.ts'

const OPERATIONS = [
  'all',
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  'cluster-action',
  'describe-configs',
  'alter-configs',
  'idempotent-write',
  'create-tokens',
  'describe-tokens',
  'two-phase-commit',
] as const
const RESOURCES = {
  topic: 'topic',
  group: 'group',
  transactionalId: 'transactional-id',
  delegationToken: 'delegation-token',
  user: 'user',
} as const

const text = v.pipe(v.string('must be text'), v.nonEmpty('must not be empty'))
const count = (max: number) => {
  const message = `must be a whole number from 1 to ${max}`
  return v.pipe(
    // A template or a variable gives text.
    v.union([v.number(), v.pipe(v.string(), v.digits(message), v.transform(Number))], message),
    v.integer(message),
    v.minValue(1, message),
    v.maxValue(max, message),
  )
}
const object = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.strictObject(entries, ({ expected, input }) => {
    if (expected === 'Object') return 'must be a mapping'
    if (expected !== 'never') return 'is missing'
    const meant = closestName(String(input), Object.keys(entries))
    return meant === undefined
      ? `is not one of ${Object.keys(entries).join(', ')}`
      : `is unknown; did you mean ${meant}?`
  })
/** Kafka's spelling, such as DESCRIBE_CONFIGS, counts too. */
const choice = <const Words extends readonly string[]>(words: Words) =>
  v.pipe(
    text,
    v.transform((it) => it.toLowerCase().replaceAll('_', '-')),
    v.picklist(words, `must be one of ${words.join(', ')}`),
  )
const list = <Item extends v.GenericSchema>(item: Item) =>
  v.nullish(v.array(item, 'must be a list'), [])
const scalar = v.union([v.string(), v.number(), v.bigint(), v.boolean()])
const settings = v.nullish(
  v.pipe(
    v.custom((it) => !Array.isArray(it), 'must be a mapping'),
    v.record(
      v.string(),
      v.union([scalar, v.array(scalar)], 'must be text, a number, true or false'),
      'must be a mapping',
    ),
    v.transform((all) =>
      Object.fromEntries(Object.entries(all).map(([name, it]) => [name, settingText(name, it)])),
    ),
  ),
  {},
)

const schema = object({
  name: v.optional(text),
  perCheckout: v.optional(v.boolean('must be true or false')),
  brokers: v.optional(count(100)),
  controllers: v.optional(v.number('must be a number')),
  threadsPerBroker: v.optional(count(29)),
  port: v.optional(v.union([v.number(), v.string()], 'must be a number or auto')),
  storage: v.optional(choice(['durable', 'memory'])),
  timing: v.optional(choice(['fast', 'kafka', 'default'])),
  // YAML reads 3.9 without quotes as a number.
  kafkaVersion: v.optional(
    v.picklist(['3.9', '4.3', '4.4', 3.9, 4.3, 4.4], 'must be 3.9, 4.3 or 4.4'),
  ),
  dir: v.optional(text),
  advertise: v.optional(text),
  racks: v.optional(
    v.union(
      [text, v.array(v.pipe(text, v.excludes(',')))],
      'must be a list of names without commas',
    ),
  ),
  tls: v.optional(v.boolean('must be true or false')),
  host: v.optional(
    v.never('cannot be set in a file: only --host opens a cluster to other machines'),
  ),
  console: v.optional(v.unknown()),
  properties: settings,
  topics: list(
    object({
      name: v.pipe(
        text,
        v.regex(
          /^[\w.-]{1,249}$/,
          "is not a valid topic name: it may have up to 249 letters, digits, '.', '-' and '_'",
        ),
      ),
      partitions: v.optional(count(10_000)),
      replicas: v.optional(count(100)),
      config: settings,
    }),
  ),
  schemaRegistry: v.optional(
    v.union([v.boolean(), count(65_535), v.literal('auto')], 'must be true, false, a port or auto'),
  ),
  schemas: list(
    object({
      subject: text,
      file: text,
      type: v.optional(text),
      compatibility: v.optional(text),
      references: list(
        object({ name: text, subject: text, version: v.optional(count(2 ** 31 - 1)) }),
      ),
    }),
  ),
  users: list(
    object({
      name: text,
      mechanism: v.optional(choice(['plain', 'scram-sha-256', 'scram-sha-512'])),
      password: v.union(
        [text, object({ env: text }), object({ file: text })],
        'must be text in quotes, { env: NAME } or { file: PATH }',
      ),
    }),
  ),
  acls: list(
    object({
      principal: v.pipe(text, v.regex(/^[^:]+:./, 'must have the form User:name')),
      operation: v.pipe(
        v.unknown(),
        v.transform((it): unknown[] => (typeof it === 'string' ? it.split(/ *, */) : [it].flat())),
        v.array(choice(OPERATIONS)),
        v.nonEmpty('must not be empty'),
      ),
      topic: v.optional(text),
      group: v.optional(text),
      transactionalId: v.optional(text),
      delegationToken: v.optional(text),
      user: v.optional(text),
      cluster: v.optional(v.literal(true, 'must be true')),
      pattern: v.optional(choice(['literal', 'prefixed'])),
      permission: v.optional(choice(['allow', 'deny']), 'allow'),
      host: v.optional(text, '*'),
    }),
  ),
})

type Parsed = v.InferOutput<typeof schema>

/** What a configuration file says. */
export interface ConfigFile {
  readonly path: string
  /** Each checkout gets its own name and ports. */
  readonly isPerCheckout: boolean
  /** Defaults for the flags of `start`. */
  readonly flags: Readonly<Record<string, string | boolean>>
  readonly properties: Readonly<Record<string, string>>
  readonly provision: Provision
  /** The users whose password stands in the file itself, and is read like a setting. */
  readonly writtenPasswords: ReadonlySet<string>
}

/** Throws a usage error that names the file and the entry. */
export async function readConfigFile(
  path: string,
  env: Io['env'],
  warn: Warn,
): Promise<ConfigFile> {
  const fail = (where: string, why: string): never => {
    throw usageError(`${path}: ${where} ${why}`)
  }
  const content = await contentOf(path, env, warn)
  if (content === null) warn(`${path}: it contains no settings`)
  const result = v.safeParse(schema, content ?? {}, { abortEarly: true })
  if (!result.success) {
    const [issue] = result.issues
    // In a user's entry, an unknown key may be a part of a mistyped password.
    const where = v
      .getDotPath(issue)
      ?.slice(0, 200)
      .replace(/^(users\.\d+)\.(?!(name|mechanism|password)$).*/s, '$1: a key')
    return fail(where ?? 'the file', issue.message)
  }
  const { brokers, controllers, threadsPerBroker, port, advertise, storage, dir, tls } =
    result.output
  const { perCheckout = false, properties, topics, users, acls, racks, timing } = result.output
  const name = await clusterName(path, result.output)
  const fixed = perCheckout ? keyWithFixedPort(result.output) : undefined
  if (fixed !== undefined)
    fail(
      fixed,
      `has a fixed port, which perCheckout cannot give each checkout: ${fixed === 'schemaRegistry' ? 'write schemaRegistry: true' : 'remove one of the two'}`,
    )
  if (result.output.console !== undefined) warn(`${path}: console has no effect here`)
  if (storage === 'memory' && dir !== undefined)
    fail('dir', 'cannot be combined with storage: memory')
  for (const [at, { name, config }] of topics.entries()) {
    if (topics.findIndex((it) => it.name === name) < at) fail(`topics.${at}`, `repeats ${name}`)
    for (const [key, value] of Object.entries(config)) {
      const fault = NEWEST_TOPIC_KEYS.fault(key, value)
      if (fault !== undefined) fail(`topics.${at}.config:`, fault)
    }
  }
  const passwordOf = (given: Parsed['users'][number]['password'], at: number): string => {
    if (typeof given === 'string') return given
    const where = `users.${at}.password:`
    if ('env' in given) return env[given.env] || fail(where, `the variable ${given.env} is not set`)
    return readPasswordFile(resolve(dirname(path), given.file), warn)
  }
  const { schemas, schemaRegistry = schemas.length > 0 } = result.output
  if (schemaRegistry === false && schemas.length > 0)
    fail('schemas', 'cannot be combined with schemaRegistry: false')
  const provided =
    schemas.length === 0
      ? undefined
      : (await import('@actorlog/cluster-api/schemas')).readProvidedSchemas(path, schemas)
  const texts = Object.entries({
    brokers,
    controllers,
    threadsPerBroker,
    port,
    advertise,
    racks,
    timing,
    kafkaVersion: result.output.kafkaVersion,
  })
  return {
    path,
    isPerCheckout: perCheckout,
    writtenPasswords: new Set(
      users.flatMap((it) => (typeof it.password === 'string' ? it.name : [])),
    ),
    flags: {
      ...(name === undefined ? {} : { name }),
      ...Object.fromEntries(
        texts.flatMap(([key, it]) => (it === undefined ? [] : [[key, String(it)]])),
      ),
      ...(dir === undefined ? {} : { dir: resolve(dirname(path), dir) }),
      ...(storage === 'memory' ? { memory: true } : {}),
      ...(tls === true ? { tls } : {}),
      ...(schemaRegistry === true && { schemaRegistry }),
      ...(typeof schemaRegistry !== 'boolean' && { schemaRegistryPort: String(schemaRegistry) }),
    },
    properties,
    provision: {
      topics,
      ...(provided && { schemas: provided }),
      users: users.map(({ name, mechanism, password }, at) => ({
        name,
        password: passwordOf(password, at),
        mechanisms: (['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).filter(
          (each) => mechanism === undefined || each.toLowerCase() === mechanism,
        ),
      })),
      acls: acls.flatMap((acl, at) => aclsOf(acl, (why) => fail(`acls.${at}`, why))),
    },
  }
}

function keyWithFixedPort({ advertise, schemaRegistry, properties }: Parsed): string | undefined {
  if (typeof schemaRegistry === 'number') return 'schemaRegistry'
  const addresses = {
    advertise,
    'properties.listeners': properties['listeners'],
    'properties.advertised.listeners': properties['advertised.listeners'],
  }
  return Object.entries(addresses).find(([, it = '']) => /[^:]:[1-9]\d* *(,|$)/.test(it))?.[0]
}

function aclsOf(entry: Parsed['acls'][number], fail: (why: string) => never): Required<Acl>[] {
  const { principal, permission, host } = entry
  const keys = ['topic', 'group', 'transactionalId', 'delegationToken', 'user'] as const
  const resources: [Acl['resourceType'], string][] = keys.flatMap((key) => {
    const name = entry[key]
    return name === undefined ? [] : [[RESOURCES[key], name]]
  })
  if (entry.cluster) resources.push(['cluster', 'kafka-cluster'])
  if (resources.length === 0) fail(`needs one of ${keys.join(', ')}, cluster`)
  const acls = resources.flatMap(([resourceType, name]): Required<Acl>[] => {
    // Kafka would take the star of `orders*` as a letter, and match nothing.
    const hasStar = name.length > 1 && name.endsWith('*') && entry.pattern !== 'literal'
    const isLiteral = name === '*' || resourceType === 'cluster'
    const pattern = hasStar ? 'prefixed' : isLiteral ? 'literal' : (entry.pattern ?? 'literal')
    const resourceName = hasStar ? name.slice(0, -1) : name
    return entry.operation.map((operation) => ({
      principal,
      operation,
      resourceType,
      resourceName,
      pattern,
      permission,
      host,
    }))
  })
  const fault = denialFault(acls, true)
  return fault === undefined ? acls : fail(`is refused, as ${fault}`)
}

/** Refuses what only Kafka 4.4 has. A file is read before the cluster's version is known. */
export function expectDefaultKafkaVersion({ path, provision }: ConfigFile): void {
  const fault = denialFault(provision.acls, false)
  if (fault !== undefined) throw usageError(`${path}: acls is refused, as ${fault}`)
  for (const [at, { config }] of provision.topics.entries()) {
    const name = Object.keys(config).find((each) => TOPIC_KEYS.needsKafka44(each))
    if (name !== undefined)
      throw usageError(`${path}: topics.${at}.config: ${TOPIC_KEYS.fault(name, '')}`)
  }
}
