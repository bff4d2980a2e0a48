// Reads the key stores and trust stores of Kafka's `ssl.*` settings, PEM, PKCS#12 or JKS whatever their name, into what
// `node:tls` takes. Node cannot read a PKCS#12 file that has no key or older ciphers; node-forge can.

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { createSecureContext } from 'node:tls'
import { parseJks } from 'jks-js'
import forge from 'node-forge'
import { decryptJksKey } from './jks-key.ts'

const storeBytesMax = 4 * 1024 * 1024
/** The first bytes of Java's own formats. */
const jksMagic = 'feedfeed'
const jceksMagic = 'cececece'
const certificateBag = '1.2.840.113549.1.12.10.1.3'
const wrongPassword = 'the password is wrong or missing'

// Java marks the trusted certificates of a PKCS#12 file so, and node-forge drops attributes that it has no name for.
forge.pki.oids['2.16.840.1.113894.746875.1.1'] = 'trustedKeyUsage'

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
  | { readonly cert: string; readonly key: string; readonly passphrase: string }
  | { readonly pfx: Uint8Array; readonly passphrase: string }

/** `ssl.keystore.password` and `ssl.key.password`; each stands in for the other. */
interface Passwords {
  readonly storePassword?: string | undefined
  readonly keyPassword?: string | undefined
}

/** A certificate in a store. Java does not trust one that is there only as part of a key's chain. */
interface StoredCertificate {
  readonly pem: string
  readonly isOnlyInChain: boolean
}

/** The identity in a key store: the first key, with its chain. */
export function readKeyStore(path: string, passwords: Passwords = {}): KeyStore {
  const bytes = readStore(path)
  // Without a passphrase, OpenSSL would ask for one at the terminal.
  const { storePassword, keyPassword = storePassword ?? '' } = passwords
  if (isJks(bytes)) return opened(path, () => jksIdentity(path, bytes, storePassword, keyPassword))
  const pem = pemOf(bytes)
  if (pem !== undefined) return { cert: pem, key: pem, passphrase: keyPassword }
  const store = { pfx: bytes, passphrase: storePassword ?? keyPassword }
  if (!hasOlderCiphers(store)) return store
  return opened(path, () => pkcs12Identity(path, bytes, store.passphrase))
}

/** All certificates of a trust store, as PEM. */
export function readTrustStore(path: string, password?: string): string[] {
  return certificatesIn(path, password).map(({ pem }) => pem)
}

/** The certificates of a trust store that Java trusts, as PEM. */
export function readTrustAnchors(path: string, password?: string): string[] {
  return certificatesIn(path, password).flatMap((it) => (it.isOnlyInChain ? [] : [it.pem]))
}

function certificatesIn(path: string, password: string | undefined): StoredCertificate[] {
  const bytes = readStore(path)
  const certificates = opened(path, () => {
    if (isJks(bytes)) return jksCertificates(bytes, password)
    const pem = pemOf(bytes) ?? derCertificate(bytes)
    if (pem === undefined) return pkcs12Certificates(pkcs12Bags(bytes, password))
    return pem.includes('CERTIFICATE-----') ? [{ pem, isOnlyInChain: false }] : []
  })
  if (certificates.length > 0) return certificates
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
  if (bytes.length === 0) throw new KeyStoreError(`${path} is empty`)
  if (bytes.toString('hex', 0, 4) !== jceksMagic) return bytes
  throw new KeyStoreError(`${path} is in Java's JCEKS format; convert it to PKCS#12`, {
    fix: conversionOf(path),
  })
}

function conversionOf(path: string): string[] {
  const converted = `${path.replace(/\.(jks|jceks)$/i, '')}.p12`
  const stores = ['-srckeystore', path, '-destkeystore', converted]
  return ['keytool', '-importkeystore', ...stores, '-deststoretype', 'PKCS12']
}

/** Turns the errors of the libraries into one that names the file and the cause. */
function opened<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (cause) {
    if (cause instanceof KeyStoreError) throw cause
    const message = cause instanceof Error ? cause.message : ''
    const failed = (why: string, fix?: readonly string[]): KeyStoreError =>
      new KeyStoreError(`cannot open ${path}: ${why}`, { cause, ...(fix && { fix }) })
    if (/password/i.test(message)) throw failed(wrongPassword)
    if (!/unsupported|decrypt|algorithm/i.test(message)) {
      throw failed('it is damaged, or not PEM, PKCS#12 or JKS')
    }
    throw failed('it has a cipher or an entry that is not supported', conversionOf(path))
  }
}

function pemOf(bytes: Buffer): string | undefined {
  const text = bytes.toString('latin1')
  const start = text.indexOf('-----BEGIN ')
  return start < 0 ? undefined : text.slice(start)
}

function derCertificate(bytes: Buffer): string | undefined {
  try {
    return certificatePem(bytes)
  } catch {
    // Not a single certificate in DER.
    return undefined
  }
}

function certificatePem(der: Buffer): string {
  return new X509Certificate(der).toString()
}

function isJks(bytes: Buffer): boolean {
  return bytes.toString('hex', 0, 4) === jksMagic
}

function jksIdentity(
  path: string,
  bytes: Buffer,
  storePassword: string | undefined,
  keyPassword: string,
): KeyStore {
  const entry = parseJks(bytes, storePassword ?? '').find((it) => 'chain' in it)
  if (entry === undefined) throw new KeyStoreError(`${path} has no private key`)
  const cert = entry.chain.map(({ value }) => certificatePem(value)).join('')
  const key = decryptJksKey(entry.protectedPrivateKey, keyPassword)
  if (key !== undefined) return { cert, key, passphrase: '' }
  throw new KeyStoreError(`cannot open ${path}: ssl.key.password is wrong or missing`)
}

/** As in Java, the store's checksum is verified only if there is a password. */
function jksCertificates(bytes: Buffer, password = ''): StoredCertificate[] {
  return parseJks(bytes, password).flatMap((entry) =>
    ('chain' in entry ? entry.chain : [entry.cert]).map(({ value }, at) => ({
      pem: certificatePem(value),
      isOnlyInChain: at > 0,
    })),
  )
}

/** Other faults of the store are reported by whoever uses it. */
function hasOlderCiphers(store: { readonly pfx: Buffer; readonly passphrase: string }): boolean {
  try {
    createSecureContext(store)
    return false
  } catch (error) {
    return error instanceof Error && /unsupported/i.test(error.message)
  }
}

function pkcs12Bags(bytes: Buffer, password = ''): forge.pkcs12.Bag[] {
  const store = forge.pkcs12.pkcs12FromAsn1(forge.asn1.fromDer(bytes.toString('binary')), password)
  return store.safeContents.flatMap(({ safeBags }) => safeBags)
}

function pkcs12Identity(path: string, bytes: Buffer, password: string): KeyStore {
  const bags = pkcs12Bags(bytes, password)
  const bag = bags.find(({ type }) => type !== certificateBag)
  if (bag === undefined) throw new KeyStoreError(`${path} has no private key`)
  const { pki } = forge
  const der = derOf(bag.key ? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(bag.key)) : bag.asn1)
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
  const all = pkcs12Certificates(bags).map(({ pem }) => new X509Certificate(pem))
  const chain = new Set(all.filter((it) => it.checkPrivateKey(key)).slice(0, 1))
  // The loop also visits what it adds.
  for (const link of chain) chain.add(all.find((it) => link.checkIssued(it)) ?? link)
  if (chain.size === 0) throw new KeyStoreError(`${path} has no certificate for its key`)
  const pem = String(key.export({ type: 'pkcs8', format: 'pem' }))
  return { cert: [...chain].join(''), key: pem, passphrase: '' }
}

function pkcs12Certificates(bags: readonly forge.pkcs12.Bag[]): StoredCertificate[] {
  const hasKey = bags.some(({ type }) => type !== certificateBag)
  return bags
    .filter(({ type }) => type === certificateBag)
    .map(({ cert, asn1, attributes }) => ({
      // node-forge parses only RSA certificates and keys, and leaves the others as they were.
      pem: certificatePem(derOf(cert ? forge.pki.certificateToAsn1(cert) : asn1)),
      isOnlyInChain: hasKey && !('trustedKeyUsage' in attributes || 'localKeyId' in attributes),
    }))
}

function derOf(value: forge.asn1.Asn1): Buffer {
  return Buffer.from(forge.asn1.toDer(value).getBytes(), 'binary')
}
