// Reads the key stores and trust stores of Kafka's `ssl.*` settings, PEM or PKCS#12 whatever their name, into what
// `node:tls` takes. Node cannot read a PKCS#12 file that has no key, which is what a trust store is; node-forge can.

import { X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import forge from 'node-forge'

const storeBytesMax = 4 * 1024 * 1024
/** The first bytes of Java's own formats. */
const javaMagics = new Set(['feedfeed', 'cececece'])
const certificateBag = '1.2.840.113549.1.12.10.1.3'

/** A store cannot be used; `fix` is a command that helps, if there is one. */
export class KeyStoreError extends Error {
  override readonly name: string = 'KeyStoreError'
  readonly fix: readonly string[] | undefined

  constructor(message: string, detail: { fix?: readonly string[]; cause?: unknown } = {}) {
    super(message, { cause: detail.cause })
    this.fix = detail.fix
  }
}

/** A certificate chain with its key, as `tls.createSecureContext` takes it. */
export type KeyStore =
  | { readonly cert: string; readonly key: string }
  | { readonly pfx: Uint8Array }

/** The identity in a key store: one PEM file with key and chain, or PKCS#12. */
export function readKeyStore(path: string): KeyStore {
  const bytes = readStore(path)
  const pem = pemOf(bytes)
  return pem === undefined ? { pfx: bytes } : { cert: pem, key: pem }
}

/** The certificates of a trust store, as PEM. */
export function readTrustStore(path: string, password?: string): string[] {
  const bytes = readStore(path)
  const pem = pemOf(bytes)
  const certificates = pem === undefined ? certificatesOf(path, bytes, password) : [pem]
  if (certificates.some((text) => text.includes('CERTIFICATE-----'))) return certificates
  throw new KeyStoreError(`${path} has no certificate`)
}

function readStore(path: string): Buffer {
  let bytes: Buffer | undefined
  try {
    if (statSync(path).size <= storeBytesMax) bytes = readFileSync(path)
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    throw new KeyStoreError(`cannot read ${path}: ${code}`, { cause })
  }
  if (bytes === undefined) throw new KeyStoreError(`${path} is too large to be a key store`)
  if (!javaMagics.has(bytes.toString('hex', 0, 4))) return bytes
  const converted = `${path.replace(/\.(jks|jceks)$/i, '')}.p12`
  const stores = ['-srckeystore', path, '-destkeystore', converted]
  throw new KeyStoreError(`${path} is in Java's JKS format; convert it to PKCS#12`, {
    fix: ['keytool', '-importkeystore', ...stores, '-deststoretype', 'PKCS12'],
  })
}

function pemOf(bytes: Buffer): string | undefined {
  const text = bytes.toString('latin1')
  const start = text.indexOf('-----BEGIN ')
  return start < 0 ? undefined : text.slice(start)
}

function certificatesOf(path: string, bytes: Buffer, password: string | undefined): string[] {
  try {
    return [new X509Certificate(bytes).toString()]
  } catch {
    // Not a single certificate in DER.
  }
  try {
    const store = forge.pkcs12.pkcs12FromAsn1(
      forge.asn1.fromDer(bytes.toString('binary')),
      password,
    )
    return (store.getBags({ bagType: certificateBag })[certificateBag] ?? []).map((bag) => {
      // node-forge parses only RSA certificates, and leaves the others as they were.
      const asn1 = bag.cert ? forge.pki.certificateToAsn1(bag.cert) : bag.asn1
      const der = Buffer.from(forge.asn1.toDer(asn1).getBytes(), 'binary')
      return new X509Certificate(der).toString()
    })
  } catch (cause) {
    const isPassword = cause instanceof Error && /password/i.test(cause.message)
    const why = isPassword ? 'the password is wrong or missing' : 'it is neither PEM nor PKCS#12'
    throw new KeyStoreError(`cannot open ${path}: ${why}`, { cause })
  }
}
