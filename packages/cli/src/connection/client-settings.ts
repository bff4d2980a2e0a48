// What a command's client is told by --command-config, -X and the flags for TLS and SASL, under the property names of
// Java and of librdkafka.

import type { ClientOptions, ConsumerOptions, ProducerOptions } from '@actorlog/client'
import { closestName } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io/warn'
import { usageError } from '../command-error.ts'
import type { ClientFlags } from '../globals.ts'
import { KNOWN_PROPERTIES } from './known-properties.ts'
import { defined, Properties } from './properties.ts'
import { readClientProperties } from './properties-file.ts'
import { saslOf } from './sasl-properties.ts'
import { tlsOf } from './tls-properties.ts'

const protocols = {
  plaintext: { tls: false, sasl: false },
  ssl: { tls: true, sasl: false },
  sasl_plaintext: { tls: false, sasl: true },
  sasl_ssl: { tls: true, sasl: true },
}

/** A name that is further from ours may be right, as `commit.interval.ms` is in Kafka Streams. */
const MISSPELLING_EDITS_MAX = 2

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
  const file = flags.file === undefined ? [] : readClientProperties(flags.file, warn)
  const typed = flags.properties.map(pairOf)
  const given = [...file, ...typed]
  // Credentials have several spellings, so the default user could otherwise win over the one that is given.
  const hasUser = given.some(([name]) => /^sasl\.(username|jaas\.config|oauthbearer\.)/.test(name))
  const kept = Object.entries(defaults).filter(([name]) => !(hasUser && name.startsWith('sasl.')))
  const properties = new Properties([...kept, ...given])
  const tls = await tlsOf(properties)
  const sasl = saslOf(properties)
  const protocol = properties.choice(protocols, 'security.protocol')
  if (protocol?.sasl === true && sasl === undefined) {
    throw usageError('security.protocol asks for SASL, but no user is given', '--user NAME')
  }
  const usesTls = flags.tls || (protocol?.tls ?? Object.keys(tls).length > 0)
  const usesSasl = flags.sasl || protocol?.sasl !== false
  const settings: ClientSettings = {
    bootstrap: properties.text('bootstrap.servers', 'metadata.broker.list'),
    client: defined({
      tls: usesTls ? tls : undefined,
      sasl: usesSasl ? sasl : undefined,
      clientId: properties.text('client.id'),
      requestTimeout: properties.number('request.timeout.ms', 'socket.timeout.ms'),
    }),
    producer: producerOf(properties),
    consumer: consumerOf(properties),
  }
  for (const name of properties.unread) {
    const meant = isKnown(name, properties) ? undefined : closestName(name, properties.known)
    const help = flagsFor.get(name) ?? (meant && `did you mean ${meant}?`)
    const hint = help === undefined ? '' : `; ${help}`
    // A file may also have the settings of an application or a serializer, under any names.
    const isMistake =
      typed.some(([each]) => each === name) ||
      closestName(name, properties.known, MISSPELLING_EDITS_MAX) !== undefined
    if (isMistake && !isKnown(name, properties) && !flags.allowsUnknown)
      throw usageError(`unknown client property ${name}${hint}`)
    warn(`the client property ${name} has no effect${hint}`)
  }
  return settings
}

/** librdkafka also takes the properties of topics with the prefix `topic.`. */
function isKnown(name: string, { known }: Properties): boolean {
  return [name, name.replace(/^topic\./, '')].some(
    (it) => KNOWN_PROPERTIES.has(it) || known.has(it),
  )
}

function pairOf(word: string): [string, string] {
  const at = word.indexOf('=')
  if (at < 1) throw usageError('-X needs key=value')
  return [word.slice(0, at).trim(), word.slice(at + 1)]
}

function producerOf(properties: Properties): ProducerOptions {
  const codecs = { none: 'none', gzip: 'gzip', snappy: 'snappy', lz4: 'lz4', zstd: 'zstd' } as const
  const acks = { all: 'all', '-1': 'all', 1: 1, 0: 0 } as const
  return defined({
    acks: properties.choice<'all' | 1 | 0>(acks, 'acks', 'request.required.acks'),
    idempotent: properties.flag('enable.idempotence'),
    compression: properties.choice(codecs, 'compression.type', 'compression.codec'),
    linger: properties.number('linger.ms', 'queue.buffering.max.ms'),
    batchBytes: properties.number('batch.size'),
    requestBytes: properties.number('max.request.size', 'message.max.bytes'),
    bufferBytes: properties.number('buffer.memory'),
    deliveryTimeout: properties.number('delivery.timeout.ms', 'message.timeout.ms'),
    inFlight: properties.number('max.in.flight.requests.per.connection', 'max.in.flight'),
  })
}

function consumerOf(properties: Properties): Omit<ConsumerOptions, 'topics'> {
  const levels = { read_committed: 'read_committed', read_uncommitted: 'read_uncommitted' } as const
  return defined({
    isolation: properties.choice(levels, 'isolation.level'),
    groupInstanceId: properties.text('group.instance.id'),
    commitInterval: properties.number('auto.commit.interval.ms'),
    sessionTimeout: properties.number('session.timeout.ms'),
    heartbeatInterval: properties.number('heartbeat.interval.ms'),
    maxPollInterval: properties.number('max.poll.interval.ms'),
    maxWait: properties.number('fetch.max.wait.ms', 'fetch.wait.max.ms'),
    minBytes: properties.number('fetch.min.bytes'),
    partitionBytes: properties.number('max.partition.fetch.bytes', 'fetch.message.max.bytes'),
  })
}
