// What a command's client is told by --command-config, -X and the flags for TLS and SASL, under the property names of
// Java and of librdkafka.

import type { ClientOptions, ConsumerOptions, ProducerOptions } from '@actorlog/client'
import { closestName } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '../command-error.ts'
import type { ClientFlags } from '../globals.ts'
import { givenProperties } from './given-properties.ts'
import { isKnownProperty } from './known-properties.ts'
import { isMisspelling } from './misspelled-property.ts'
import { defined, Properties } from './properties.ts'
import { REGISTRY_PROPERTIES } from './registry-properties.ts'
import { saslOf } from './sasl-properties.ts'
import { tlsOf } from './tls-properties.ts'

const protocols = {
  plaintext: { tls: false, sasl: false },
  ssl: { tls: true, sasl: false },
  sasl_plaintext: { tls: false, sasl: true },
  sasl_ssl: { tls: true, sasl: true },
}

const OF_TLS = /^(enable\.)?ssl\./
const OF_SASL = /^(enable\.)?sasl\./

/** What an idempotent producer allows. */
const IN_FLIGHT_MAX = 5

/** Properties that change what a command does, and so are its flags. */
const flagsFor: ReadonlyMap<string, string> = new Map([
  ['group.id', 'use -g'],
  ['auto.offset.reset', 'use -o'],
  ['transactional.id', 'use --transactional-id'],
])

/** The options that the properties stand for. */
export interface ClientSettings {
  readonly bootstrap: string | undefined
  readonly client: ClientOptions
  readonly producer: ProducerOptions
  readonly consumer: Omit<ConsumerOptions, 'topics'>
}

/** `defaults` count only where no flag or file says otherwise. */
export async function clientSettings(
  flags: ClientFlags,
  defaults: Readonly<Record<string, string>>,
  warn: Warn,
): Promise<ClientSettings> {
  const { typed, all: given } = givenProperties(flags, warn)
  // Credentials have several spellings, so the default user could otherwise win over the one that is given.
  const hasUser = given.some(([name]) => /^sasl\.(username|jaas\.config|oauthbearer\.)/.test(name))
  const kept = Object.entries(defaults).filter(([name]) => !(hasUser && name.startsWith('sasl.')))
  const all = [...kept, ...given]
  const protocol = new Properties(all).choice(protocols, 'security.protocol')
  const mayUseTls = flags.tls || protocol?.tls !== false
  const mayUseSasl = flags.sasl || protocol?.sasl !== false
  // As in their clients, the values of a layer that is off do not matter.
  const properties = new Properties(
    all.filter(
      ([name]) => (mayUseTls || !OF_TLS.test(name)) && (mayUseSasl || !OF_SASL.test(name)),
    ),
  )
  // Others act on these.
  properties.text('security.protocol', ...REGISTRY_PROPERTIES)
  const tls = await tlsOf(properties)
  const sasl = saslOf(properties)
  if (protocol?.sasl === true && sasl === undefined) {
    throw usageError('security.protocol asks for SASL, but no user is given', '--user NAME')
  }
  const usesTls = flags.tls || (protocol?.tls ?? Object.keys(tls).length > 0)
  const settings: ClientSettings = {
    bootstrap: properties.text('bootstrap.servers', 'metadata.broker.list'),
    client: defined({
      tls: usesTls ? tls : undefined,
      sasl,
      clientId: properties.text('client.id') || undefined,
      requestTimeout: properties.number('request.timeout.ms', 'socket.timeout.ms'),
    }),
    producer: producerOf(properties),
    consumer: consumerOf(properties),
  }
  for (const name of new Set(all.map(([it]) => it)).difference(properties.known)) {
    const meant = isKnown(name, properties) ? undefined : closestName(name, properties.known)
    const help = flagsFor.get(name) ?? (meant && `did you mean ${meant}?`)
    const hint = help === undefined ? '' : `; ${help}`
    // A file may also have the settings of an application or a serializer, under any names.
    const isMisspelled = meant !== undefined && isMisspelling(name, meant)
    const isMistake =
      typed.some(([each]) => each === name) ||
      (isMisspelled && !given.some(([each]) => each === meant))
    if (isMistake && !isKnown(name, properties) && !flags.allowsUnknown)
      throw usageError(`unknown client property ${name}${hint}`)
    warn(`the client property ${name} has no effect${hint}`)
  }
  return settings
}

/** librdkafka also takes the properties of topics with the prefix `topic.`. */
function isKnown(name: string, { known }: Properties): boolean {
  return [name, name.replace(/^topic\./, '')].some((it) => isKnownProperty(it) || known.has(it))
}

/** The names, and those that librdkafka has for the same property of a topic. */
function alsoOfTopic(...names: readonly string[]): string[] {
  return [...names, ...names.map((name) => `topic.${name}`)]
}

function producerOf(properties: Properties): ProducerOptions {
  const acks = { all: 'all', '-1': 'all', 1: 1, 0: 0 } as const
  const idempotent = properties.flag('enable.idempotence')
  const timeout = properties.number(...alsoOfTopic('delivery.timeout.ms', 'message.timeout.ms'))
  const inFlight = properties.number('max.in.flight.requests.per.connection', 'max.in.flight')
  return defined({
    acks: properties.choice<'all' | 1 | 0>(acks, ...alsoOfTopic('acks', 'request.required.acks')),
    idempotent,
    compression: compressionOf(properties),
    linger: properties.number('linger.ms', 'queue.buffering.max.ms'),
    batchBytes: properties.number('batch.size'),
    requestBytes: properties.number('max.request.size', 'message.max.bytes'),
    bufferBytes: properties.number('buffer.memory'),
    // To librdkafka, 0 is no limit.
    deliveryTimeout: timeout === 0 ? Number.MAX_SAFE_INTEGER : timeout,
    // It is an upper bound, which a producer that is idempotent by our default keeps with fewer.
    inFlight: inFlight && idempotent === undefined ? Math.min(inFlight, IN_FLIGHT_MAX) : inFlight,
  })
}

/** In librdkafka, a topic's codec overrides the general one, unless it is `inherit`. */
function compressionOf(properties: Properties): ProducerOptions['compression'] {
  const codecs = { none: 'none', gzip: 'gzip', snappy: 'snappy', lz4: 'lz4', zstd: 'zstd' } as const
  const meanings = { ...codecs, inherit: undefined }
  const general = properties.choice(meanings, 'compression.type', 'compression.codec')
  return properties.choice(meanings, 'topic.compression.type', 'topic.compression.codec') ?? general
}

function consumerOf(properties: Properties): Omit<ConsumerOptions, 'topics'> {
  const levels = { read_committed: 'read_committed', read_uncommitted: 'read_uncommitted' } as const
  return defined({
    isolation: properties.choice(levels, 'isolation.level'),
    groupInstanceId: properties.text('group.instance.id') || undefined,
    commitInterval: properties.number('auto.commit.interval.ms'),
    sessionTimeout: properties.number('session.timeout.ms'),
    heartbeatInterval: properties.number('heartbeat.interval.ms'),
    maxPollInterval: properties.number('max.poll.interval.ms'),
    maxWait: properties.number('fetch.max.wait.ms', 'fetch.wait.max.ms'),
    minBytes: properties.number('fetch.min.bytes'),
    partitionBytes: properties.number('max.partition.fetch.bytes', 'fetch.message.max.bytes'),
  })
}
