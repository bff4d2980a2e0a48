// The escapes of delimiters and formats, as in kcat: \n \r \t \0 \\ and \xNN.

const named: Readonly<Record<string, number>> = { n: 10, t: 9, r: 13, '0': 0, '\\': 92 }

/** The bytes that a text stands for; an unknown escape stays as it was typed. */
export function unescaped(text: string): Buffer {
  const parts = text.split(/\\(x[0-9a-fA-F]{1,2}|.)/s).map((part, at) => {
    if (at % 2 === 0) return Buffer.from(part)
    const byte = part.length > 1 ? Number.parseInt(part.slice(1), 16) : named[part]
    return byte === undefined ? Buffer.from(`\\${part}`) : Buffer.of(byte)
  })
  return Buffer.concat(parts)
}
