// Text is UTF-8 unless a byte order mark says otherwise, as in WHATWG's "decode". Windows editors add such a mark, and
// PowerShell's `>` writes UTF-16.

import { usageError } from '../explained-error.ts'

/** In hexadecimal. That of UTF-32LE begins with that of UTF-16LE. */
const MARKS = Object.entries({
  fffe0000: 'UTF-32',
  '0000feff': 'UTF-32',
  efbbbf: 'UTF-8',
  fffe: 'UTF-16LE',
  feff: 'UTF-16BE',
})

/** The encoding that the byte order mark names; undefined without one. */
export function markedEncoding(head: Buffer): string | undefined {
  return MARKS.find(([mark]) => head.toString('hex', 0, 4).startsWith(mark))?.[1]
}

/**
 * Text with a byte order mark becomes UTF-8 without one. Other bytes pass unchanged. `source` names the input in
 * errors, and `tries` are suggestions for them.
 */
export async function* asUtf8(
  chunks: AsyncIterable<Buffer>,
  source: string,
  ...tries: readonly string[]
): AsyncGenerator<Buffer> {
  let head: Buffer = Buffer.alloc(0)
  let convert: Converter | undefined
  for await (const chunk of chunks) {
    if (convert === undefined) {
      head = Buffer.concat([head, chunk])
      if (MARKS.some(([mark]) => mark.startsWith(head.toString('hex', 0, 5)))) continue
      convert = converter(head, source, tries)
      yield convert(head)
    } else yield convert(chunk)
  }
  yield convert === undefined ? wholeAsUtf8(head, source, ...tries) : convert(undefined)
}

/** The same for bytes that are there in full. */
export function wholeAsUtf8(bytes: Buffer, source: string, ...tries: readonly string[]): Buffer {
  const convert = converter(bytes, source, tries)
  return Buffer.concat([convert(bytes), convert(undefined)])
}

/** Converts the next chunk; undefined is the end of the input. */
type Converter = (chunk: Buffer | undefined) => Buffer

function converter(head: Buffer, source: string, tries: readonly string[]): Converter {
  const encoding = markedEncoding(head)
  if (encoding === undefined) return (chunk) => chunk ?? Buffer.alloc(0)
  if (encoding === 'UTF-32') throw usageError(`${source} is UTF-32: save it as UTF-8`, ...tries)
  const decoder = new TextDecoder(encoding, { fatal: true })
  return (chunk) => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }))
    } catch {
      throw usageError(`${source} has a byte order mark, but is not valid ${encoding}`, ...tries)
    }
  }
}
