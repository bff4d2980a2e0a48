// Reads the text files that users hand to a command: properties, plans, offsets, scenarios, repro files.

import { isUtf8 } from 'node:buffer'
import { closeSync, openSync, readSync } from 'node:fs'
import { ExplainedError, usageError } from '../explained-error.ts'
import { systemReason } from '../text/system-error.ts'
import type { WithoutComments } from './comments.ts'
import { markedEncoding, wholeAsUtf8 } from './encoding.ts'

/** Enough for a plan that moves 100,000 partitions. */
const FILE_MIB_MAX = 16
const CHUNK_BYTES = 64 * 1024
const UTF8_MARK_BYTES = 3

/** The text of a file, with `\n` as its only line end. What `withoutComments` removes may have any bytes. */
export function readTextFile(path: string, withoutComments?: WithoutComments): string {
  return textOf(readBounded(path), path, withoutComments)
}

/** The same, where `-` stands for `stdin`. Windows has no `/dev/stdin`, and Linux cannot open it if it is a socket. */
export async function readTextOrStdin(
  path: string,
  stdin: AsyncIterable<Uint8Array | string>,
  withoutComments?: WithoutComments,
): Promise<string> {
  if (path !== '-') return readTextFile(path, withoutComments)
  const chunks: Buffer[] = []
  let total = 0
  for await (const chunk of stdin) {
    chunks.push(Buffer.from(chunk))
    total += chunk.length
    if (total > FILE_MIB_MAX * 1024 * 1024) throw tooLarge('the input')
  }
  return textOf(Buffer.concat(chunks), 'the input', withoutComments)
}

function textOf(content: Buffer, path: string, withoutComments?: WithoutComments): string {
  const isMarkedUtf8 = markedEncoding(content) === 'UTF-8'
  const bytes = isMarkedUtf8 ? content.subarray(UTF8_MARK_BYTES) : wholeAsUtf8(content, path)
  if (bytes.includes(0) || !isUtf8(bytes)) {
    const byByte = withNewlines(bytes.toString('latin1'))
    expectUtf8(withoutComments?.(byByte) ?? byByte, path)
  }
  return withNewlines(bytes.toString())
}

function withNewlines(text: string): string {
  return text.replace(/\r\n?/g, '\n')
}

/** Each character of `byByte` stands for one byte. */
function expectUtf8(byByte: string, path: string): void {
  if (byByte.includes('\0'))
    throw usageError(
      `${path} is not a text file: it contains a zero byte; if it is UTF-16 without a byte order mark, save it as UTF-8`,
    )
  const at = byByte.split('\n').findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')))
  if (at >= 0) throw usageError(`${path}: line ${at + 1} is not UTF-8; save the file as UTF-8`)
}

/** Reads in chunks, since a pipe or a device has no size to check beforehand. */
export function readBounded(path: string): Buffer {
  let descriptor: number | undefined
  try {
    descriptor = openSync(path, 'r')
    const chunks: Buffer[] = []
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
    for (let total = 0; total <= FILE_MIB_MAX * 1024 * 1024;) {
      const size = readSync(descriptor, chunk)
      if (size === 0) return Buffer.concat(chunks)
      chunks.push(Buffer.from(chunk.subarray(0, size)))
      total += size
    }
  } catch (cause) {
    throw unreadable(path, cause)
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
  throw tooLarge(path)
}

function tooLarge(path: string): ExplainedError {
  return usageError(`${path} is larger than ${FILE_MIB_MAX} MiB`)
}

/** Makes the errors about the content of a file or a variable. */
export function faultIn(source: string): (what: string) => ExplainedError {
  return (what) => usageError(`${source}: ${what}`)
}

/** The error for a file that the system refuses to read. */
export function unreadable(path: string, cause: unknown): ExplainedError {
  const { code = String(cause) } = cause as NodeJS.ErrnoException
  const reason = systemReason(code)
  const what = `cannot read ${path}: ${code}${reason === undefined ? '' : `, ${reason}`}`
  return new ExplainedError(what, { code: 'USAGE', cause })
}
