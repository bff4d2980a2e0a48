// How `kafka-console-consumer` prints a record: Kafka's default formatter, and the deserializers of its client library.

import type { Line } from '@actorlog/cli/command-parts'
import { CommandError, usageError } from '@actorlog/cli/command-parts'
import { DESERIALIZERS, exactTimestamp, type RawConsumedRecord } from '@actorlog/operations/records'
import { type Call, formatProperties } from './script.ts'

type Part = string | Uint8Array | null

/** In their package of today, and in that before Kafka 3.8. */
const FORMATTER =
  /^(?:org\.apache\.kafka\.tools\.consumer|kafka\.tools)\.(Default|Logging|NoOp)MessageFormatter$/
const DESERIALIZER = /^org\.apache\.kafka\.common\.serialization\.(\w+)Deserializer$/
const FIELDS = ['timestamp', 'partition', 'offset', 'delivery', 'epoch', 'headers', 'key', 'value']
const SEPARATORS = ['key.separator', 'line.separator', 'headers.separator', 'null.literal']

/** The returned function throws for a record that its deserializer cannot read. */
export function messageFormatter(call: Call): (record: RawConsumedRecord) => Line {
  const { flags } = call
  const named = flags.one('formatter')
  const kind = named === undefined ? 'Default' : FORMATTER.exec(named)?.[1]
  if (kind === undefined) throw notLoadable(`the formatter ${named}`)
  const { text, isOn } = formatProperties(
    call,
    'formatter',
    [
      ...FIELDS.map((it) => `print.${it}`),
      ...SEPARATORS,
      ...['key', 'value', 'headers'].map((it) => `${it}.deserializer`),
    ],
    ['key', 'value'].flatMap((part) => {
      const name = flags.one(`${part}-deserializer`)
      return name ? [[`${part}.deserializer`, name] as const] : []
    }),
  )
  const reader = (part: string) => deserializerNamed(text(`${part}.deserializer`)?.trim())
  const [readKey, readValue, readHeader] = [reader('key'), reader('value'), reader('headers')]
  const nullLiteral = text('null.literal') ?? 'null'
  const bytesOf = (part: Part): Buffer => Buffer.from(part ?? nullLiteral)
  const joined = (parts: readonly Part[], separator: string): Buffer =>
    Buffer.concat(parts.flatMap((part, at) => (at === 0 ? [part] : [separator, part])).map(bytesOf))
  const fields: Readonly<Record<string, (record: RawConsumedRecord) => Part>> = {
    timestamp: (it) => `${it.timestampType ?? 'CreateTime'}:${exactTimestamp(it)}`,
    partition: (it) => `Partition:${it.partition}`,
    offset: (it) => `Offset:${it.offset}`,
    // Kafka's tool gives its formatter neither of these two.
    delivery: () => 'Delivery:NOT_PRESENT',
    epoch: () => 'Epoch:NOT_PRESENT',
    headers: ({ headers }) => {
      const pairs = [...headers].map(([name, value]) => joined([name, readHeader(value)], ':'))
      return pairs.length === 0 ? 'NO_HEADERS' : joined(pairs, text('headers.separator') ?? ',')
    },
    key: (it) => readKey(it.key),
    value: (it) => readValue(it.value),
  }
  const shown = Object.entries(fields).filter(
    ([name]) => kind !== 'NoOp' && isOn(`print.${name}`, name === 'value'),
  )
  const between = text('key.separator') ?? '\t'
  const end = text('line.separator') ?? '\n'
  return (record) => {
    const pieces: (string | Uint8Array)[] = []
    shown.forEach(([name, field], at) => {
      try {
        pieces.push(field(record) ?? nullLiteral, at < shown.length - 1 ? between : end)
      } catch (cause) {
        const { topic, partition, offset } = record
        const why = cause instanceof Error ? cause.message : cause
        const message = `the ${name} at offset ${offset} of ${topic}-${partition} cannot be read: ${why}`
        throw new CommandError(message, { code: 'INVALID_RECORD', exitCode: 1 })
      }
    })
    return pieces
  }
}

function deserializerNamed(name: string | undefined): (bytes: Uint8Array | null) => Part {
  if (name === undefined) return (bytes) => bytes
  const read = DESERIALIZERS.get(DESERIALIZER.exec(name)?.[1] ?? '')
  if (read === undefined) throw notLoadable(`the deserializer ${name}`)
  return (bytes) => bytes && read(Buffer.from(bytes))
}

function notLoadable(what: string): Error {
  return usageError(`${what} is a Java class, which cannot be loaded`, 'actorlog consume --help')
}
