// A certificate authority for development, and the certificates of brokers that it signs.

import { createPrivateKey, generateKeyPairSync, randomBytes, X509Certificate } from 'node:crypto'
import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { nanoid } from 'nanoid'
import forge from 'node-forge'
import { makePrivateFolder } from './private-folder.ts'

const DAY_MS = 86_400_000
const AUTHORITY_DAYS = 3650
/** Apple's systems refuse a server certificate that is valid for longer. */
const SERVER_DAYS = 825

/** A certificate and its private key, as PEM. */
export interface Certified {
  readonly cert: string
  readonly key: string
}

/** A new authority. */
export function newAuthority(): Certified {
  return certify(`actorlog local CA ${nanoid(8)}`, AUTHORITY_DAYS, undefined, [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
  ])
}

/** The authority in `folder`, made at the first use. `file` is its certificate, for clients to trust. */
export function storedAuthority(folder: string): Certified & { readonly file: string } {
  makePrivateFolder(folder)
  const [secret, file] = [join(folder, 'ca-key.pem'), join(folder, 'ca.pem')]
  const draft = join(folder, `draft-${process.pid}`)
  let authority = readAuthority(secret)
  if (authority === undefined) {
    const made = newAuthority()
    writeFileSync(draft, made.key + made.cert, { mode: 0o600 })
    try {
      // Of two clusters that start at once, the first one's authority counts.
      linkSync(draft, secret)
    } catch {
      if (readAuthority(secret) === undefined) renameSync(draft, secret)
    }
    rmSync(draft, { force: true })
    authority = readAuthority(secret) ?? made
  }
  writeFileSync(draft, authority.cert)
  renameSync(draft, file)
  return { ...authority, file }
}

/** A server's certificate for these host names and addresses. */
export function serverCertificate(authority: Certified, hosts: readonly string[]): Certified {
  const altNames = [...new Set(hosts)].map((host) =>
    isIP(host) === 0 ? { type: 2, value: host } : { type: 7, ip: host },
  )
  const issuer = forge.pki.certificateFromPem(authority.cert)
  return certify('actorlog broker', SERVER_DAYS, authority, [
    { name: 'basicConstraints', cA: false },
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', serverAuth: true },
    { name: 'subjectAltName', altNames },
    {
      name: 'authorityKeyIdentifier',
      keyIdentifier: issuer.generateSubjectKeyIdentifier().getBytes(),
    },
  ])
}

/** Undefined if it is missing, damaged, or about to expire. */
function readAuthority(path: string): Certified | undefined {
  try {
    const text = readFileSync(path, 'utf8')
    const certificate = new X509Certificate(text)
    const key = createPrivateKey(text)
    const lasts = Date.parse(certificate.validTo) > Date.now() + 30 * DAY_MS
    if (!lasts || !certificate.checkPrivateKey(key)) return undefined
    return {
      cert: certificate.toString(),
      key: String(key.export({ type: 'pkcs8', format: 'pem' })),
    }
  } catch {
    return undefined
  }
}

function certify(
  commonName: string,
  days: number,
  signer: Certified | undefined,
  extensions: readonly object[],
): Certified {
  // node-forge signs only with RSA, and Node makes such keys much faster.
  const { publicKey, privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  })
  const { pki } = forge
  const certificate = pki.createCertificate()
  const subject = [{ name: 'commonName', value: commonName }]
  certificate.publicKey = pki.publicKeyFromPem(publicKey)
  certificate.serialNumber = `01${randomBytes(15).toString('hex')}`
  certificate.validity.notBefore = new Date(Date.now() - DAY_MS)
  certificate.validity.notAfter = new Date(Date.now() + (days - 1) * DAY_MS)
  certificate.setSubject(subject)
  certificate.setIssuer(signer ? pki.certificateFromPem(signer.cert).subject.attributes : subject)
  certificate.setExtensions([...extensions, { name: 'subjectKeyIdentifier' }])
  certificate.sign(pki.privateKeyFromPem(signer?.key ?? privateKey), forge.md.sha256.create())
  return { cert: pki.certificateToPem(certificate), key: privateKey }
}
