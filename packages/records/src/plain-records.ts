// A scan of all records of a batch, as fast as possible because a leader runs it on every append. It
// supports only the encodings of nearly all clients; any other batch is doubtful, and has its records read one by one.

/** Beyond the end of any array, so that all later checks fail. */
const NOWHERE = 0x3fff_ffff

/**
 * The largest timestamp delta of the `count` records in [start, end); -1 if their lengths, offsets or number are wrong,
 * or may be, and if all deltas are negative.
 */
export function latestDelta(bytes: Uint8Array, start: number, end: number, count: number): number {
  let at = start
  let latest = -1
  for (let index = 0; index < count; index++) {
    const size = varintAt(bytes, at)
    at += widthOf(size)
    const next = at + (size >>> 1)
    // The attributes come first.
    const time = varintAt(bytes, at + 1)
    at += 1 + widthOf(time)
    const offset = varintAt(bytes, at)
    if ((size & 1) !== 0 || next > end || time === NOWHERE || offset !== index << 1) return -1
    if (time > latest && (time & 1) === 0) latest = time
    at = behindField(bytes, behindField(bytes, at + widthOf(offset)))
    // A header has two fields, and its count is written doubled.
    let fields = bytes[at++] as number
    if (fields !== 0 && (fields >= 0x80 || (fields & 1) !== 0)) return -1
    for (; fields > 0; fields--) {
      const isName = (fields & 1) === 0
      if (isName && bytes[at] === 1) return -1
      at = behindField(bytes, at)
    }
    if (at !== next) return -1
  }
  return at === end ? latest >> 1 : -1
}

/** The position after a length-prefixed field; a length of -1 means null. */
function behindField(bytes: Uint8Array, at: number): number {
  const length = varintAt(bytes, at)
  if ((length & 1) !== 0 && length !== 1) return NOWHERE
  return at + widthOf(length) + (length >>> 1)
}

/**
 * The raw zig-zag value: twice the number if even, negative if odd. `NOWHERE`, which is odd, for one of more than three
 * bytes, or with more bytes than it needs.
 */
function varintAt(bytes: Uint8Array, at: number): number {
  const one = bytes[at] as number
  if (one < 0x80) return one
  const two = (one & 0x7f) | ((bytes[at + 1] as number) << 7)
  if (two < 0x4000) return two < 0x80 ? NOWHERE : two
  const three = (two & 0x3fff) | ((bytes[at + 2] as number) << 14)
  return three < 0x4000 || three >= 0x20_0000 ? NOWHERE : three
}

function widthOf(value: number): number {
  if (value < 0x80) return 1
  return value < 0x4000 ? 2 : 3
}
