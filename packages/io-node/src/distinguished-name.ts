// The subject of a certificate as text. ACLs name clients by it, so it must be what Java writes, byte for byte: Node's
// own text has other names for attributes, and has lost the type of each value.

import type { X509Certificate } from 'node:crypto'
import type { EarlierSubjects } from '@actorlog/io-interfaces'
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
const UTF8_STRING = 0x0c
const BMP_STRING = 0x1e
/** PrintableString, T61String, IA5String and GeneralString, which Java 25 reads as Latin-1. */
const LATIN1_STRINGS = new Set([0x13, 0x14, 0x16, 0x1b])

/** As `X500Principal.getName()`: RFC 2253, the last part first. */
export function distinguishedName(certificate: X509Certificate): string {
  return javaName(certificate, textOf)
}

export function earlierDistinguishedNames(certificate: X509Certificate): EarlierSubjects {
  return { openssl: opensslName(certificate), java17: javaName(certificate, java17TextOf) }
}

function javaName(certificate: X509Certificate, read: typeof textOf): string {
  return subjectOf(certificate)
    .map((part) => part.map(({ id, value }) => attributeText(id, value, read(value))).join('+'))
    .reverse()
    .join(',')
}

/** OpenSSL's text, but for an e-mail address. */
function opensslName({ subject = '' }: X509Certificate): string {
  const parts = subject.split('\n').map((part) => {
    const address = /^emailAddress=(.{1,127})$/.exec(part)?.[1]?.replace(/\\(.)/g, '$1')
    if (address === undefined) return part.replaceAll(' + ', '+')
    const der = Buffer.concat([Buffer.of(0x16, address.length), Buffer.from(address)])
    return `1.2.840.113549.1.9.1=#${der.toString('hex')}`
  })
  return parts.reverse().join(',')
}

function attributeText(id: string, value: Element, raw: string | undefined): string {
  const keyword = KEYWORDS[id]
  if (keyword === undefined || raw === undefined) {
    return `${keyword ?? id}=#${value.whole.toString('hex')}`
  }
  const text = raw
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replace(/./gs, '\\$&'))
  return `${keyword}=${text}`
}

function textOf({ tag, content }: Element): string | undefined {
  if (tag === UTF8_STRING) return content.toString()
  if (tag === BMP_STRING) return new TextDecoder('utf-16be', { ignoreBOM: true }).decode(content)
  return LATIN1_STRINGS.has(tag) ? content.toString('latin1') : undefined
}

/** Java 17 takes the same types for text, but reads them all as UTF-8. */
function java17TextOf(value: Element): string | undefined {
  return textOf(value) === undefined ? undefined : value.content.toString()
}
