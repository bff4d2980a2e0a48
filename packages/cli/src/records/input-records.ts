// Parses the input of `produce`: lines, or pieces between delimiters, each containing a value, a key and a value, or a
// JSON object. Only the current chunk is kept in memory.

import { isUtf8 } from 'node:buffer'
import { atLine, type LineRecord, parseRecordBytes } from '@actorlog/operations/records'
import type { Encoder, Encoders } from '@actorlog/schema-registry/record-encoder'
import type { Warn } from '@actorlog/user-io'
import { asUtf8, markedEncoding } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'
import { splitAt, splitLines, unsplit } from '../input/split.ts'
import { indentedObjects } from './indented-objects.ts'
import { opensJson } from './open-json.ts'

/** What cmd.exe makes of `echo 'text' | …`. */
const ECHOED = /^'.*' $/s

/** How `consume` and kcat begin a record in JSON. */
const PRINTED = /^\{"topic":"[\w.-]+",("key":.*"offset":\d|"partition":\d+,"offset":\d+,"tstype")/

const NO_HEADERS: LineRecord['headers'] = []

/** The input format. */
export interface InputOptions {
  /** Ends a record, whose bytes are kept exactly; left out, the input is lines of text. */
  readonly delimiter?: string | Buffer | undefined
  /** Separates key and value; left out, everything is the value. */
  readonly keySeparator?: string | Buffer | undefined
  /** All of the input is one record. */
  readonly isWhole?: boolean
  /** Every line is a JSON object. */
  readonly isNdjson: boolean
  /** An empty key or value becomes null, as with kcat's -Z. */
  readonly emptyIsNull: boolean
  readonly warn?: Warn
  /** For what `-q` must not hide. */
  readonly warnAlways?: Warn
  /** They take keys and values as JSON. */
  readonly encoders?: Encoders | undefined
}

/** A record, and its place in the input, counted from 1. */
export interface InputRecord extends LineRecord {
  readonly line: number
}

/** The records of a stream, in groups. A group is parsed as it is read, so the records before a bad line arrive. */
export async function* inputRecords(
  stream: AsyncIterable<Uint8Array | string>,
  options: InputOptions,
): AsyncGenerator<Iterable<InputRecord>> {
  const { keySeparator, isNdjson, emptyIsNull, warn, encoders } = options
  const separator = keySeparator === undefined ? undefined : Buffer.from(keySeparator)
  const orNull = (bytes: Uint8Array | null): Uint8Array | null =>
    emptyIsNull && bytes?.length === 0 ? null : bytes
  let line = 0
  let looksForJson = !isNdjson && !options.isWhole
  const encoded = (bytes: Uint8Array | null, by: Encoder | undefined): Uint8Array | null => {
    if (bytes === null || by === undefined || isNdjson) return bytes
    if (!isUtf8(bytes)) throw usageError(`line ${line} is not UTF-8, so it is not JSON`)
    return atLine(line, () => by.encodeText(Buffer.from(bytes).toString()))
  }
  const inspect = (piece: Buffer): void => {
    if (line === 1 && process.platform === 'win32' && ECHOED.test(piece.toString('latin1')))
      warn?.(
        "line 1 is sent with its quotes and a space, as cmd.exe's echo wrote it; use PowerShell",
      )
    if (line === 1 && !isNdjson && PRINTED.test(piece.toString('latin1')))
      warn?.(
        'line 1 looks like the output of consume, and is sent as text; --ndjson reads it as a record',
      )
    if (looksForJson && (opensJson(piece) || opensJson(piece, valueStart(piece, separator)))) {
      looksForJson = false
      options.warnAlways?.(
        `line ${line} begins a JSON document that does not end there, and each line is a record of its own; --whole sends all of the input as one record, and jq -c puts each document on one line`,
      )
    }
  }
  function* recordsOf(group: readonly Buffer[]): Generator<InputRecord> {
    for (const piece of group) {
      line += 1
      inspect(piece)
      if (encoders?.value && !emptyIsNull && piece.toString().trim() === '') continue
      const record = isNdjson
        ? parseRecordBytes(piece, line, warn, encoders)
        : plainRecord(piece, line, separator)
      if (record === undefined) continue
      const { headers, timestamp, partition, topic } = record
      const key = encoded(orNull(record.key), encoders?.key)
      const value = encoded(orNull(record.value), encoders?.value)
      yield { key, value, headers, timestamp, partition, topic, line }
    }
  }
  for await (const group of pieces(buffers(stream), options)) yield recordsOf(group)
}

function pieces(chunks: AsyncIterable<Buffer>, options: InputOptions): AsyncIterable<Buffer[]> {
  if (options.isWhole) {
    const isText = options.isNdjson || options.encoders?.value !== undefined
    return whole(isText ? asUtf8(chunks, 'the input') : chunks, options.warn)
  }
  if (options.isNdjson) return indentedObjects(splitLines(asUtf8(chunks, 'the input')))
  if (options.delimiter !== undefined) return splitAt(chunks, Buffer.from(options.delimiter))
  return splitLines(asUtf8(chunks, 'the input', "-D '\\n'    keeps the exact bytes of each line"))
}

async function* whole(
  chunks: AsyncIterable<Buffer>,
  warn: Warn | undefined,
): AsyncGenerator<Buffer[]> {
  const bytes = await unsplit(chunks)
  if (bytes.length === 0) throw usageError('the input is empty, so there is no record to send')
  if (markedEncoding(bytes) !== undefined)
    warn?.(
      'the input begins with a byte order mark, and is sent with it; save text as UTF-8 without one',
    )
  yield [bytes]
}

/** The end of the piece if there is no key. */
function valueStart(piece: Buffer, separator: Buffer | undefined): number {
  const at = separator === undefined ? -1 : indexIn(piece, separator)
  return separator === undefined || at < 0 ? piece.length : at + separator.length
}

/** Undefined for a blank line where a key is expected. */
function plainRecord(
  piece: Buffer,
  line: number,
  separator: Buffer | undefined,
): LineRecord | undefined {
  if (separator === undefined) return { key: null, value: piece, headers: NO_HEADERS }
  const at = indexIn(piece, separator)
  if (at < 0 && piece.toString().trim() === '') return undefined
  if (at < 0) throw usageError(`line ${line}: no '${separator}' between key and value`)
  return {
    key: piece.subarray(0, at),
    value: piece.subarray(at + separator.length),
    headers: NO_HEADERS,
  }
}

/** A single byte is found several times faster as a number. */
function indexIn(piece: Buffer, separator: Buffer): number {
  return piece.indexOf(separator.length === 1 ? separator.readUInt8() : separator)
}

async function* buffers(stream: AsyncIterable<Uint8Array | string>): AsyncGenerator<Buffer> {
  for await (const chunk of stream) yield Buffer.isBuffer(chunk) ? chunk : Buffer.from(chunk)
}
