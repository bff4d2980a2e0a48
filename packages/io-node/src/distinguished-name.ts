// The subject of a certificate as text. ACLs name clients by it, so it must be what Java writes, byte for byte: Node's
// own text has other names for attributes, and has lost the type of each value.

import type { X509Certificate } from 'node:crypto'
import { type Element, subjectOf } from './certificate-fields.ts'

/** The attributes that RFC 2253 names; the others are written as object id and DER. */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
}
/** UTF8String, PrintableString, T61String, IA5String, GeneralString and BMPString. Java 17 reads them all as UTF-8. */
const TEXT_TAGS = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1e])

/** As `X500Principal.getName()`: RFC 2253, the last part first. */
export function distinguishedName(certificate: X509Certificate): string {
  return subjectOf(certificate)
    .map((part) => part.map(({ id, value }) => attributeText(id, value)).join('+'))
    .reverse()
    .join(',')
}

/** As builds before 0.2.0 wrote it, which stored ACLs may still have: OpenSSL's text, but for an e-mail address. */
export function earlierDistinguishedName({ subject = '' }: X509Certificate): string {
  const parts = subject.split('\n').map((part) => {
    const address = /^emailAddress=(.{1,127})$/.exec(part)?.[1]?.replace(/\\(.)/g, '$1')
    if (address === undefined) return part.replaceAll(' + ', '+')
    const der = Buffer.concat([Buffer.of(0x16, address.length), Buffer.from(address)])
    return `1.2.840.113549.1.9.1=#${der.toString('hex')}`
  })
  return parts.reverse().join(',')
}

function attributeText(id: string, value: Element): string {
  const keyword = KEYWORDS[id]
  if (keyword === undefined || !TEXT_TAGS.has(value.tag)) {
    return `${keyword ?? id}=#${value.whole.toString('hex')}`
  }
  const text = value.content
    .toString()
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replace(/./gs, '\\$&'))
  return `${keyword}=${text}`
}
