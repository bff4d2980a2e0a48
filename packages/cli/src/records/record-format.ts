// `-f`: the output format of records. Takes the letters of rpk and of kcat.
//
//   %t topic  %p partition  %o offset  %e leader epoch  %d timestamp  %k key  %v value  %h headers
//   %K %V sizes in bytes  %H number of headers  {hex} {base64} {json} after %k and %v  \n \t \\ \xNN  %%
//   kcat: %s value  %S value's size  %R the same as four bytes  %T timestamp; with these, a null header is NULL

import { exactTimestamp, type RawConsumedRecord, toJson } from '@actorlog/operations/records'
import { jsonLine } from '@actorlog/user-io/text'
import { usageError } from '../command-error.ts'
import { unescaped } from './escapes.ts'

type Piece = (record: RawConsumedRecord) => string | Uint8Array | null

const letters: Readonly<Record<string, Piece>> = {
  t: (record) => record.topic,
  p: (record) => String(record.partition),
  o: (record) => String(record.offset),
  e: (record) => String(record.leaderEpoch),
  d: (record) => String(exactTimestamp(record)),
  k: (record) => record.key,
  v: (record) => record.value,
  K: (record) => String(record.key?.length ?? -1),
  V: (record) => String(record.value?.length ?? -1),
  H: (record) => String(record.headers.size),
  h: (record) => headersOf(record, ''),
}
const kcatLetters: Readonly<Record<string, Piece>> = {
  ...letters,
  s: (record) => record.value,
  S: (record) => String(record.value?.length ?? -1),
  R: (record) => {
    const size = Buffer.alloc(4)
    size.writeInt32BE(record.value?.length ?? -1)
    return size
  },
  T: (record) => String(exactTimestamp(record)),
  h: (record) => headersOf(record, 'NULL'),
}

/** Compiles a format to a function from a record to the pieces to print. */
export function recordFormat(
  format: string,
): (record: RawConsumedRecord) => (string | Uint8Array)[] {
  const known = /%[sSRT]/.test(format.replaceAll('%%', '')) ? kcatLetters : letters
  const token = /%%|%([a-zA-Z])(?:\{(\w+)\})?|[^%]+|%/gs
  const pieces = [...format.matchAll(token)].map(([whole, letter, form]): Piece => {
    if (letter !== undefined) return pieceFor(known, letter, form)
    const literal = unescaped(whole === '%%' ? '%' : whole)
    return () => literal
  })
  return (record) => pieces.map((piece) => piece(record) ?? '')
}

function pieceFor(
  known: Readonly<Record<string, Piece>>,
  letter: string,
  form: string | undefined,
): Piece {
  const piece = known[letter]
  if (piece === undefined) {
    throw usageError(
      `unknown format letter %${letter}`,
      "actorlog consume orders -f '%p %o %k %v\\n'",
    )
  }
  if (form === undefined) return piece
  const bytes = (record: RawConsumedRecord): Uint8Array => Buffer.from(piece(record) ?? '')
  if (form === 'hex') return (record) => Buffer.from(bytes(record)).toString('hex')
  if (form === 'base64') return (record) => Buffer.from(bytes(record)).toString('base64')
  if (form === 'json')
    return (record) => jsonLine(piece(record) === null ? null : toJson(bytes(record))).trimEnd()
  throw usageError(`unknown encoding {${form}}: use hex, base64 or json`)
}

/** `name=value,name=value`, with the values' exact bytes. */
function headersOf({ headers }: RawConsumedRecord, nullText: string): Uint8Array {
  return Buffer.concat(
    [...headers].flatMap(([name, value], at) => [
      Buffer.from(`${at === 0 ? '' : ','}${name}=`),
      value ?? Buffer.from(nullText),
    ]),
  )
}
