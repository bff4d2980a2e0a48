// The parts of a certificate that Node does not show, read from its DER.

import type { X509Certificate } from 'node:crypto'

const VERSION_TAG = 0xa0
const EXTENSIONS_TAG = 0xa3
/** After the serial number, algorithm, issuer and validity. */
const SUBJECT_AT = 4
const KEY_USAGE = '2.5.29.15'
const DIGITAL_SIGNATURE = 0x80

/** One value in DER. */
export interface Element {
  readonly tag: number
  readonly whole: Buffer
  readonly content: Buffer
}

/** The subject's parts, in the certificate's order, each with its attributes. */
export function subjectOf(certificate: X509Certificate): { id: string; value: Element }[][] {
  return childrenOf(fieldsOf(certificate)[SUBJECT_AT]).map((part) =>
    childrenOf(part).map(identified),
  )
}

/** Whether its key usage, if it has one, includes signatures. */
export function maySign(certificate: X509Certificate): boolean {
  const extensions = fieldsOf(certificate).find(({ tag }) => tag === EXTENSIONS_TAG)
  if (extensions === undefined) return true
  const all = childrenOf(childrenOf(extensions)[0]).map(identified)
  const usage = all.find(({ id }) => id === KEY_USAGE)
  if (usage === undefined) return true
  // A string of bits begins with the number of those that are unused.
  return ((childrenOf(usage.value)[0]?.content[1] ?? 0) & DIGITAL_SIGNATURE) !== 0
}

function fieldsOf({ raw }: X509Certificate): Element[] {
  const [signed] = childrenOf(elementsOf(raw)[0])
  return childrenOf(signed).filter(({ tag }) => tag !== VERSION_TAG)
}

/** An attribute or extension: an object id first, and the value last. */
function identified(element: Element): { id: string; value: Element } {
  const children = childrenOf(element)
  const [type, value] = [children[0], children.at(-1)]
  if (type === undefined || value === undefined) throw new RangeError('an attribute is empty')
  return { id: objectId(type.content), value }
}

function objectId(bytes: Buffer): string {
  const arcs: bigint[] = []
  let arc = 0n
  for (const byte of bytes) {
    arc = (arc << 7n) | BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    arcs.push(arc)
    arc = 0n
  }
  // The first number holds two arcs.
  const [first = 0n, ...rest] = arcs
  const root = first < 80n ? first / 40n : 2n
  return [root, first - root * 40n, ...rest].join('.')
}

function childrenOf(element: Element | undefined): Element[] {
  if (element === undefined) throw new RangeError('a part of the certificate is missing')
  return elementsOf(element.content)
}

/** Throws a RangeError for what is not DER; OpenSSL also takes values of indefinite length. */
function elementsOf(bytes: Buffer): Element[] {
  const elements: Element[] = []
  for (let at = 0; at < bytes.length;) {
    const [tag, first] = [bytes.readUInt8(at), bytes.readUInt8(at + 1)]
    const start = at + 2 + (first < 0x80 ? 0 : first - 0x80)
    const end = start + (first < 0x80 ? first : bytes.readUIntBE(at + 2, first - 0x80))
    elements.push({ tag, whole: bytes.subarray(at, end), content: bytes.subarray(start, end) })
    at = end
  }
  return elements
}
