// Finds the value of a field in bytes without their schema: in Avro, Protobuf, MessagePack, CBOR, BSON and the like.

const NUMBER = /^-?\d{1,18}(\.\d+)?$/
const PRINTABLE = /^[ -~]{2,}$/
/**
 * For a string that begins with these two bytes, the sizes of its prefix and its text: in Protobuf, Avro, MessagePack,
 * CBOR, and formats with a plain length.
 */
const STRING_FORMS: readonly StringForm[] = [
  (tag, length) => [2, tag % 8 === 2 ? length : 0],
  (first, second) => (first < 0x80 ? [1, first / 2] : [2, (first - 0x80 + 0x80 * second) / 2]),
  (first, second) => (first === 0xd9 ? [2, second] : [1, first - 0xa0]),
  (first, second) => (first === 0x78 ? [2, second] : [1, first - 0x60]),
  (length) => [1, length],
]
/** What is left of a text in another form. Numbers hardly spell so much. */
const WORDS = /[ -~]{8,}/g
/** In most formats, and in Thrift's compact form, MessagePack, CBOR and V8's form. */
const TRUE_BYTES = [0x01, 0x11, 0xc3, 0xf5, 0x54]
/** A zero and the id of a registered schema, which is no value of the record. */
const SCHEMA_HEADER_BYTES = 5

/** One output may be compared with many inputs. */
const stripped = new WeakMap<Buffer, Buffer>()

type StringForm = (first: number, second: number) => readonly [prefix: number, text: number]

/** Whether the bytes have this value as text, or as a number in one of the usual encodings. */
export function hasBinaryValue(bytes: Buffer, value: string): boolean {
  // Formats leave a default out.
  if (value === 'false' || value === '0') return true
  if (value === 'true' && TRUE_BYTES.some((it) => withoutStrings(bytes).includes(it))) return true
  if (!NUMBER.test(value)) return bytes.includes(value)
  // A single byte would be found by chance in the text of an error.
  return encodingsOf(value).some((each) =>
    (each.length > 1 ? bytes : withoutStrings(bytes)).includes(each),
  )
}

function encodingsOf(value: string): Buffer[] {
  const [double, float, long] = [Buffer.alloc(8), Buffer.alloc(4), Buffer.alloc(8)]
  const inBothOrders = (each: Buffer): Buffer[] => [each, Buffer.from(each).reverse()]
  double.writeDoubleBE(Number(value))
  float.writeFloatBE(Number(value))
  const texts = [1, 2].map((it) => Buffer.from([it * value.length, ...Buffer.from(value)]))
  const general = [...texts, ...[double, float].flatMap(inBothOrders)]
  if (value.includes('.')) return general
  const integer = BigInt(value)
  long.writeBigInt64BE(integer)
  const fits = (bits: number): boolean =>
    BigInt.asIntN(bits, integer) === integer || BigInt.asUintN(bits, integer) === integer
  const width = [1, 2, 4].find((each) => fits(8 * each)) ?? 8
  const zigzag = (integer << 1n) ^ (integer >> 63n)
  return [...general, ...inBothOrders(long.subarray(-width)), ...[integer, zigzag].map(varintOf)]
}

function varintOf(integer: bigint): Buffer {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, integer)
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Buffer.from([...bytes, Number(rest)])
}

/** The form that explains the most bytes is taken for the format. */
function withoutStrings(bytes: Buffer): Buffer {
  const known = stripped.get(bytes)
  if (known !== undefined) return known
  const hasHeader = bytes[0] === 0 && bytes[1] === 0
  const text = bytes.toString('latin1', hasHeader ? SCHEMA_HEADER_BYTES : 0)
  const rests = STRING_FORMS.map((sizesOf) => {
    let rest = ''
    for (let at = 0; at < text.length;) {
      const [prefix, length] = sizesOf(text.charCodeAt(at), text.charCodeAt(at + 1))
      const string = text.slice(at + prefix, at + prefix + Math.max(0, length))
      if (string.length === length && PRINTABLE.test(string)) at += prefix + length
      else rest += text[at++]
    }
    return rest
  })
  const [shortest = ''] = rests.sort((a, b) => a.length - b.length)
  const left = Buffer.from(shortest.replace(WORDS, ''), 'latin1')
  stripped.set(bytes, left)
  return left
}
