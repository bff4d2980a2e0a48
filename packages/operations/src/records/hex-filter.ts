// Lets a filter find binary data by the hexadecimal bytes that the console shows for it, such as `00 00 00 2a`.

import { isUtf8 } from 'node:buffer'

/**
 * Undefined unless the glob is such bytes: all of the data, or at least two bytes between two `*`. Text never matches,
 * so `31 32` does not find `12`.
 */
export function hexMatcherOf(glob: string): ((bytes: Uint8Array | null) => boolean) | undefined {
  const [, whole, part] =
    /^(?:([\da-f]{2}(?: [\da-f]{2})*)|\*([\da-f]{2}(?: [\da-f]{2})+)\*)$/i.exec(glob) ?? []
  const digits = whole ?? part
  if (digits === undefined) return undefined
  const wanted = Buffer.from(digits.replaceAll(' ', ''), 'hex')
  return (bytes) => {
    if (bytes === null) return false
    const data = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    const isFound = whole === undefined ? data.includes(wanted) : data.equals(wanted)
    return isFound && (data.includes(0) || !isUtf8(data))
  }
}
