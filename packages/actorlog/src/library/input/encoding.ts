// Recognizes how text is encoded, for every file and for standard input: UTF-8 unless it shows otherwise. Windows
// editors add a byte order mark, and PowerShell's `>` writes UTF-16.

import { usageError } from '../explained-error.ts'

/** An encoding, and the length of the byte order mark that announced it. */
interface Encoding {
  readonly name: 'utf-8' | 'utf-16le' | 'utf-16be'
  readonly markBytes: number
}

const LINE_FEED = 0x0a
/** This many bytes decide the encoding, or fewer if they hold a whole line. */
const HEAD_BYTES = 8
const UTF_16LE_ASCII = /^(?:[\t\n\r -~]\0){2,}$/
const UTF_16BE_ASCII = /^(?:\0[\t\n\r -~]){2,}$/

/**
 * The same text as UTF-8 without a byte order mark. Bytes that are not UTF-16 pass unchanged, valid UTF-8 or not;
 * invalid UTF-16 is refused. `source` names the input in errors, and `tries` are suggestions for them.
 */
export async function* asUtf8(
  chunks: AsyncIterable<Buffer>,
  source: string,
  ...tries: readonly string[]
): AsyncGenerator<Buffer> {
  let head: Buffer = Buffer.alloc(0)
  let convert: Converter | undefined
  for await (const chunk of chunks) {
    if (convert !== undefined) {
      yield convert(chunk)
      continue
    }
    head = Buffer.concat([head, chunk])
    // A typed line must not wait for the next one.
    if (head.length < HEAD_BYTES && !/[\n\r]/.test(head.toString('latin1'))) continue
    const encoding = encodingOf(head, source, tries)
    convert = converter(encoding, source, tries)
    yield convert(head.subarray(encoding.markBytes))
  }
  yield convert === undefined ? wholeAsUtf8(head, source, ...tries) : convert(undefined)
}

/** The same for text that is there in full. */
export function wholeAsUtf8(bytes: Buffer, source: string, ...tries: readonly string[]): Buffer {
  const encoding = encodingOf(bytes, source, tries)
  const convert = converter(encoding, source, tries)
  return Buffer.concat([convert(bytes.subarray(encoding.markBytes)), convert(undefined)])
}

function encodingOf(head: Buffer, source: string, tries: readonly string[]): Encoding {
  const start = head.toString('latin1', 0, Math.min(HEAD_BYTES, head.length))
  if (start.startsWith('\xef\xbb\xbf')) return { name: 'utf-8', markBytes: 3 }
  if (start.startsWith('\xff\xfe\0\0') || start.startsWith('\0\0\xfe\xff')) {
    throw usageError(`${source} is UTF-32: save it as UTF-8`, ...tries)
  }
  // A line end in UTF-16 has a zero byte; without one, these are lines of binary data.
  const mayBeWide = head.includes(0) || !head.includes(LINE_FEED)
  if (mayBeWide && start.startsWith('\xff\xfe')) return { name: 'utf-16le', markBytes: 2 }
  if (mayBeWide && start.startsWith('\xfe\xff')) return { name: 'utf-16be', markBytes: 2 }
  if (UTF_16LE_ASCII.test(start)) return { name: 'utf-16le', markBytes: 0 }
  if (UTF_16BE_ASCII.test(start)) return { name: 'utf-16be', markBytes: 0 }
  return { name: 'utf-8', markBytes: 0 }
}

/** Converts the next chunk; undefined is the end of the input. */
type Converter = (chunk: Buffer | undefined) => Buffer

function converter({ name }: Encoding, source: string, tries: readonly string[]): Converter {
  if (name === 'utf-8') return (chunk) => chunk ?? Buffer.alloc(0)
  const decoder = new TextDecoder(name, { fatal: true, ignoreBOM: true })
  return (chunk) => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }))
    } catch {
      throw usageError(`${source} begins as UTF-16 text, but is not valid UTF-16`, ...tries)
    }
  }
}
