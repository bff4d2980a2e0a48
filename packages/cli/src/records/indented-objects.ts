// Joins the lines of an indented JSON object, as `consume` and jq print them.

import { usageError } from '../command-error.ts'
import { PIECE_BYTES_MAX } from '../input/split.ts'

const [OPENING, CLOSING] = [0x7b, 0x7d]
const BLANK = Buffer.alloc(0)

/** Such an object goes from a line `{` to a line that begins with `}`. Blank lines keep the numbers of later ones. */
export async function* indentedObjects(groups: AsyncIterable<Buffer[]>): AsyncGenerator<Buffer[]> {
  let open: Buffer[] = []
  let size = 0
  for await (const group of groups) {
    const lines: Buffer[] = []
    for (const line of group) {
      if (open.length === 0 && !(line.length === 1 && line[0] === OPENING)) {
        lines.push(line)
        continue
      }
      open.push(line)
      size += line.length + 1
      if (line[0] !== CLOSING) continue
      lines.push(Buffer.concat(open))
      for (let count = 1; count < open.length; count++) lines.push(BLANK)
      open = []
      size = 0
    }
    yield lines
    if (size > PIECE_BYTES_MAX)
      throw usageError(`an indented object does not end within ${PIECE_BYTES_MAX} bytes`)
  }
  if (open.length > 0) yield [Buffer.concat(open)]
}
