// Splits a stream of bytes into lines, or at a delimiter. Time is linear in the input, and memory holds one chunk.
// The pieces that end in a chunk come as one list, since a promise for each would cost more than all the rest.

import { usageError } from '../command-error.ts'

/** A longer piece indicates a wrong delimiter. */
export const PIECE_BYTES_MAX: number = 64 * 1024 * 1024
const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d

/** The lines of a stream. As in Kafka's console producer, each of `\n`, `\r\n` and `\r` ends a line. */
export function splitLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer[]> {
  return splitAt(withLineFeeds(chunks), Buffer.of(LINE_FEED))
}

/** The pieces between delimiters, byte for byte. A delimiter ends a piece, and does not begin one. */
export async function* splitAt(
  chunks: AsyncIterable<Buffer>,
  delimiter: Buffer,
): AsyncGenerator<Buffer[]> {
  let parts: Buffer[] = []
  let size = 0
  let number = 1
  // The end of the previous chunk, where a delimiter may have begun.
  let tail: Buffer = Buffer.alloc(0)
  const keep = (part: Buffer): void => {
    size += part.length
    if (size > PIECE_BYTES_MAX) {
      throw usageError(
        `line ${number}: no record ends within ${PIECE_BYTES_MAX} bytes: is the delimiter right?`,
      )
    }
    parts.push(part)
  }
  // A single byte is found several times faster as a number.
  const sought = delimiter.length === 1 ? delimiter.readUInt8() : delimiter
  for await (const chunk of chunks) {
    const pieces: Buffer[] = []
    const bytes = tail.length === 0 ? chunk : Buffer.concat([tail, chunk])
    let from = 0
    for (let at = bytes.indexOf(sought); at >= 0; at = bytes.indexOf(sought, from)) {
      const last = bytes.subarray(from, at)
      if (size === 0 && last.length <= PIECE_BYTES_MAX) pieces.push(last)
      else {
        keep(last)
        pieces.push(Buffer.concat(parts))
        parts = []
        size = 0
      }
      number += 1
      from = at + delimiter.length
    }
    if (pieces.length > 0) yield pieces
    const searched = Math.max(from, bytes.length - delimiter.length + 1)
    if (searched > from) keep(bytes.subarray(from, searched))
    tail = bytes.subarray(searched)
  }
  keep(tail)
  if (size > 0) yield [Buffer.concat(parts)]
}

/** All of a stream as one piece. */
export async function unsplit(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  const parts: Buffer[] = []
  let size = 0
  for await (const chunk of chunks) {
    size += chunk.length
    if (size > PIECE_BYTES_MAX) throw usageError(`one record has at most ${PIECE_BYTES_MAX} bytes`)
    parts.push(chunk)
  }
  return Buffer.concat(parts)
}

async function* withLineFeeds(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let isAfterReturn = false
  for await (const chunk of chunks) {
    if (chunk.length === 0) continue
    const rest: Buffer = isAfterReturn && chunk[0] === LINE_FEED ? chunk.subarray(1) : chunk
    isAfterReturn = chunk.at(-1) === CARRIAGE_RETURN
    // Latin-1 maps bytes to characters one to one, so all other bytes stay as they are.
    yield rest.includes(CARRIAGE_RETURN)
      ? Buffer.from(rest.toString('latin1').replace(/\r\n?/g, '\n'), 'latin1')
      : rest
  }
}
