// Turns `ssl.cipher.suites`, which has the standard names that Java uses, into OpenSSL's names.
import { getCiphers } from 'node:tls'

/** Java lists it among the suites, but it only signals an extension that OpenSSL always has. */
const SIGNAL = 'TLS_EMPTY_RENEGOTIATION_INFO_SCSV'

/** A suite, and the version of TLS that has it. */
export interface CipherSuite {
  readonly name: string
  readonly version: 'TLSv1.2' | 'TLSv1.3'
}

/** The suites, or the first name that Node.js does not have. */
export function cipherSuitesOf(
  names: readonly string[],
): readonly CipherSuite[] | { readonly unknown: string } {
  const known = new Set(getCiphers().map((name) => name.toUpperCase()))
  const suites: CipherSuite[] = []
  for (const standard of names) {
    if (standard === SIGNAL) continue
    const name = standard.includes('_WITH_') ? opensslName(standard) : standard
    if (!known.has(name)) return { unknown: standard }
    suites.push({ name, version: name.startsWith('TLS_') ? 'TLSv1.3' : 'TLSv1.2' })
  }
  return suites
}

function opensslName(standard: string): string {
  return standard
    .replace(/^(TLS|SSL)_(RSA_WITH_)?/, '')
    .replace(/_(WITH|CBC)(?=_)/g, '')
    .replace(/AES_(?=\d)/, 'AES')
    .replace('POLY1305_SHA256', 'POLY1305')
    .replaceAll('_', '-')
}
