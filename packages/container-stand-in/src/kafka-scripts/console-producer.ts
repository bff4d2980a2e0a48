// `kafka-console-producer`: sends each line of stdin as a record.

import { Properties, splitLines, usageError } from '@actorlog/cli/command-parts'
import { outcomesOf } from '@actorlog/cli/script-parts'
import type { Producer } from '@actorlog/client'
import type { RecordToSend } from '@actorlog/operations/records'
import {
  type Call,
  connected,
  consoleProperties,
  formatProperties,
  isBeforeRelease,
  messageOf,
  patternOf,
  print,
  printDeprecations,
  type Script,
} from './script.ts'

/** Reading waits for the acknowledgements at this many records, or bytes. */
const UNACKNOWLEDGED_MAX = 10_000
const UNACKNOWLEDGED_BYTES_MAX = 8 * 1024 * 1024

/** The flags that stand for one client property each. */
const PROPERTY_FLAGS = {
  'request-required-acks': 'acks',
  'request-timeout-ms': 'request.timeout.ms',
  'batch-size': 'batch.size',
  'max-partition-memory-bytes': 'batch.size',
  'max-memory-bytes': 'buffer.memory',
  timeout: 'linger.ms',
  'message-send-max-retries': 'retries',
  'retry-backoff-ms': 'retry.backoff.ms',
  'metadata-expiry-ms': 'metadata.max.age.ms',
  'socket-buffer-size': 'send.buffer.bytes',
  'max-block-ms': 'max.block.ms',
}
/** In its package of today, and in that before Kafka 4. */
const LINE_READER =
  /^(org\.apache\.kafka\.tools\.|kafka\.tools\.ConsoleProducer\$)LineMessageReader$/
const RENAMED = {
  'producer-property': 'command-property',
  'producer.config': 'command-config',
  property: 'reader-property',
}

export const consoleProducer: Script = {
  flags: {
    switches: ['sync'],
    valued: [
      ...[
        'topic',
        'broker-list',
        'command-property',
        'reader-property',
        'reader-config',
        'line-reader',
      ],
      ...Object.keys({ ...PROPERTY_FLAGS, ...RENAMED }),
    ],
    optional: ['compression-codec'],
  },
  async run(call) {
    const { flags, io } = call
    const topic = flags.required('topic')
    const recordOf = lineReader(call)
    printDeprecations(call, 'Warning:', RENAMED)
    if (flags.has('max-partition-memory-bytes') && !isBeforeRelease(call, 4, 2))
      print(
        call,
        'Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. Use --batch-size instead.',
      )
    const properties = consoleProperties(call, 'producer')
    for (const [flag, name] of Object.entries(PROPERTY_FLAGS)) {
      const value = flags.one(flag)
      if (value !== undefined) properties.set(name, value)
    }
    if (flags.has('compression-codec'))
      properties.set('compression.type', flags.one('compression-codec') || 'gzip')
    const connectMs = new Properties(properties).number('max.block.ms')
    properties.delete('max.block.ms')
    await connected(
      call,
      async (client, cutoff) => {
        const producer = client.producer()
        cutoff.onReached(() => io.stdin.destroy())
        const pending: Promise<void>[] = []
        let unsent: RecordToSend[] = []
        let [number, records, bytes] = [0, 0, 0]
        const send = (): void => {
          if (unsent.length === 0) return
          pending.push(sendLines(call, producer, topic, unsent, number - unsent.length + 1))
          unsent = []
        }
        const isSync = flags.has('sync')
        try {
          for await (const lines of splitLines(io.stdin.map((chunk) => Buffer.from(chunk)))) {
            for (const line of lines) {
              const record = recordOf(line.toString(), number + 1)
              number += 1
              // Only with --sync does Kafka's tool end at a record that fails.
              if (isSync) await producer.send(topic, record)
              else unsent.push(record)
              records += 1
              bytes += line.length
              if (records < UNACKNOWLEDGED_MAX && bytes < UNACKNOWLEDGED_BYTES_MAX) continue
              send()
              await Promise.all(pending.splice(0))
              records = 0
              bytes = 0
            }
            send()
          }
        } catch (error) {
          if (!cutoff.isReached) throw error
        } finally {
          // The records before a bad line.
          send()
          await Promise.all(pending)
        }
      },
      { properties, connectMs, endsItself: true },
    )
  },
}

/** Sends the records of consecutive lines, and warns of each that fails. */
async function sendLines(
  { warn }: Call,
  producer: Producer,
  topic: string,
  records: readonly RecordToSend[],
  firstLine: number,
): Promise<void> {
  const outcomes = await outcomesOf(producer, topic, records)
  outcomes.forEach((it, at) => {
    if ('error' in it)
      warn(`line ${firstLine + at} was not acknowledged by ${topic}: ${messageOf(it.error)}`)
  })
}

/** A line is `headers, delimiter, key, separator, value`, of which only the value is there by default. */
function lineReader(call: Call): (line: string, number: number) => RecordToSend {
  const reader = call.flags.one('line-reader')
  if (reader !== undefined && !LINE_READER.test(reader))
    throw usageError(
      `the reader ${reader} is a Java class, which cannot be loaded`,
      'actorlog produce --help',
    )
  const { text, isOn } = formatProperties(call, 'reader', [
    ...['parse.key', 'key.separator', 'null.marker', 'ignore.error'],
    ...['parse.headers', 'headers.delimiter', 'headers.separator', 'headers.key.separator'],
  ])
  const bytesOf = (part: string | undefined): Buffer | null =>
    part === undefined || part === text('null.marker') ? null : Buffer.from(part)
  const delimiter = text('headers.delimiter') ?? '\t'
  const betweenHeaders = text('headers.separator') ?? ','
  const inHeader = text('headers.key.separator') ?? ':'
  const afterKey = text('key.separator') ?? '\t'
  if (new Set([delimiter, betweenHeaders, inHeader]).size < 3)
    throw usageError('headers.delimiter, headers.separator and headers.key.separator must differ')
  if ([delimiter, betweenHeaders, inHeader, afterKey].some((it) => it === text('null.marker')))
    throw usageError('null.marker must differ from the separators')
  const headersPattern = patternOf(betweenHeaders)
  return (line, number) => {
    /** What comes before the separator, and after it. */
    const cut = (whole: string, separator: string, what: string): [string | undefined, string] => {
      const at = whole.indexOf(separator)
      if (at >= 0) return [whole.slice(0, at), whole.slice(at + separator.length)]
      if (isOn('ignore.error')) return [undefined, whole]
      throw usageError(`No ${what} found on line number ${number}: '${line}'`)
    }
    const [headers, rest] = isOn('parse.headers')
      ? cut(line, delimiter, 'headers delimiter')
      : [undefined, line]
    const [key, value] = isOn('parse.key')
      ? cut(rest, afterKey, 'key separator')
      : [undefined, rest]
    const pairs = (bytesOf(headers) && headers?.split(headersPattern)) ?? []
    // Java's split leaves out the empty strings at the end.
    while (headers !== '' && pairs.at(-1) === '') pairs.pop()
    return {
      key: bytesOf(key),
      value: bytesOf(value),
      headers: pairs.map((pair) => {
        const [name, its] = cut(pair, inHeader, 'header key separator')
        if (name !== undefined && name === text('null.marker'))
          throw usageError(`a header's key on line number ${number} is the null marker`)
        return name === undefined ? [pair, null] : [name, bytesOf(its)]
      }),
    }
  }
}
