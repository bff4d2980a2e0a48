// Turns the `ssl.*` settings of one listener into a certificate and what it trusts, and checks that they work.
import { resolve } from 'node:path'
import { createSecureContext, DEFAULT_CIPHERS } from 'node:tls'
import { parsePrincipalRules } from '@actorlog/access'
import type { TlsFiles, TlsServerOptions } from '@actorlog/io-interfaces'
import { certificatesOf, secureContextOptions, versionOf } from '@actorlog/io-node'
import { KeyStoreError, readKeyStore, readTrustAnchors } from '@actorlog/io-node/key-stores'
import { cipherSuitesOf } from './cipher-suites.ts'
import { inlinePem } from './inline-pem.ts'
import { ListenerError, type ListenerSettings } from './listener-settings.ts'

const CLIENT_AUTH = ['none', 'requested', 'required'] as const
const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const
const WEAK = /md too weak|key too small/
/** Settings that select code of the JVM, and the values whose work is built in. Another may refuse other clients. */
const JAVA_CHOICES: Readonly<Record<string, readonly string[]>> = {
  'ssl.engine.factory.class': ['org.apache.kafka.common.security.ssl.DefaultSslEngineFactory'],
  'ssl.provider': ['SunJSSE'],
  'security.providers': [],
  'ssl.keymanager.algorithm': ['SunX509', 'NewSunX509', 'PKIX'],
  'ssl.trustmanager.algorithm': ['PKIX', 'SunPKIX', 'X509', 'X.509', 'SunX509'],
  // In Java it limits only clients; `ssl.enabled.protocols` limits a listener.
  'ssl.protocol': ['TLS', 'TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3', 'SSL', 'SSLv3'],
  // Among these, a store's format is told by its content.
  'ssl.keystore.type': ['JKS', 'PKCS12', 'PEM', 'JCEKS'],
  'ssl.truststore.type': ['JKS', 'PKCS12', 'PEM', 'JCEKS'],
}

type Identity = Pick<TlsServerOptions, 'cert' | 'key' | 'pfx' | 'passphrase'>

/** The TLS of a listener. `local` makes a certificate, for a listener whose settings have none. */
export function tlsOf(
  name: string,
  settings: ListenerSettings,
  { hasSasl, local }: { readonly hasSasl: boolean; readonly local: (() => Identity) | undefined },
  warn: (message: string) => void,
): { readonly tls: TlsServerOptions; readonly principalRules: string | undefined } {
  const error = (why: string, fix?: readonly string[]): ListenerError =>
    new ListenerError(`listener ${name}: ${why}`, fix)
  // As in Kafka, a SASL listener asks for certificates only if its own setting says so.
  const asked = hasSasl ? settings.ownText('ssl.client.auth') : settings.text('ssl.client.auth')
  const clientAuth = CLIENT_AUTH.find((each) => each === (asked?.toLowerCase() ?? 'none'))
  if (clientAuth === undefined) throw error('ssl.client.auth must be none, requested or required')
  const enabled = settings.list('ssl.enabled.protocols')
  const allowed = VERSIONS.filter((each) => enabled.length === 0 || enabled.includes(each))
  if (allowed.length === 0) throw error('ssl.enabled.protocols must have TLSv1.2 or TLSv1.3')
  const named = settings.list('ssl.cipher.suites')
  const suites = cipherSuitesOf(named)
  if ('unknown' in suites)
    throw error(`ssl.cipher.suites: ${suites.unknown.slice(0, 80)} is not supported`)
  // A version for which no suite is named would use OpenSSL's defaults.
  const versions = allowed.filter(
    (each) => named.length === 0 || suites.some(({ version }) => version === each),
  )
  if (versions.length === 0)
    throw error(`ssl.cipher.suites has no suite of ${allowed.join(' or ')}`)
  const ciphers = suites.map((suite) => suite.name).join(':') || undefined
  const principalRules = settings.text('ssl.principal.mapping.rules')
  const rules = parsePrincipalRules(principalRules ?? '')
  if ('fault' in rules) throw error(`ssl.principal.mapping.rules: ${rules.fault}`)
  if (rules.earlierAttribute !== undefined && !hasSasl) {
    warn(
      `listener ${name}: ssl.principal.mapping.rules looks for ${rules.earlierAttribute}=, which no subject has: as in Kafka, that attribute is spelled otherwise`,
    )
  }
  for (const [setting, known] of Object.entries(JAVA_CHOICES)) {
    const value = settings.text(setting)?.toLowerCase()
    if (value === undefined || known.some((each) => each.toLowerCase() === value)) continue
    const advice = known.length > 1 ? `; it may be ${known.join(', ')}` : ''
    throw error(`${setting} names a Java class or provider, which cannot be loaded${advice}`)
  }
  const { keyStore, identity = keyStore ? undefined : local?.() } = identityOf(settings, error)
  if (keyStore === undefined && identity === undefined) {
    throw error('TLS needs a certificate: set ssl.keystore.location, or use --tls')
  }
  const { trustStore, ca } = trustedOf(settings, clientAuth !== 'none', error)
  const stores = { keyStore, trustStore }
  let tls: TlsServerOptions
  try {
    tls = {
      ...identity,
      ca,
      files: (keyStore ?? trustStore) && { ...stores, version: versionOf(stores) },
      ...certificatesOf(stores, { readKeyStore, readTrustAnchors }),
      clientAuth,
      ciphers,
      minVersion: versions[0],
      maxVersion: versions.at(-1),
    }
  } catch (cause) {
    throw cause instanceof KeyStoreError ? error(cause.message, cause.fix) : cause
  }
  const fault = faultOf(tls)
  if (fault === undefined) return { tls, principalRules }
  // Java serves such a certificate. OpenSSL's level also judges those of clients, so it stays where they count.
  const lenient = { ...tls, ciphers: `${ciphers ?? DEFAULT_CIPHERS}:@SECLEVEL=0` }
  if (WEAK.test(fault) && clientAuth === 'none' && faultOf(lenient) === undefined)
    return { tls: lenient, principalRules }
  throw error(`cannot use the key store: ${whyUnusable(fault)}`)
}

function faultOf(tls: TlsServerOptions): string | undefined {
  try {
    createSecureContext(secureContextOptions(tls))
    return undefined
  } catch (cause) {
    return cause instanceof Error ? cause.message : String(cause)
  }
}

function identityOf(
  settings: ListenerSettings,
  error: (why: string) => ListenerError,
): Pick<TlsFiles, 'keyStore'> & { readonly identity?: Identity } {
  const path = settings.text('ssl.keystore.location')
  const storePassword = settings.text('ssl.keystore.password')
  const keyPassword = settings.text('ssl.key.password')
  const key = inlinePem(settings.text('ssl.keystore.key'))
  const cert = inlinePem(settings.text('ssl.keystore.certificate.chain'))
  if ((key === undefined) !== (cert === undefined)) {
    throw error('ssl.keystore.key and ssl.keystore.certificate.chain must be set together')
  }
  if (path === undefined) {
    return key === undefined ? {} : { identity: { key, cert, passphrase: keyPassword ?? '' } }
  }
  if (key !== undefined) throw error('set ssl.keystore.location or ssl.keystore.key, not both')
  return { keyStore: { path: resolve(path), storePassword, keyPassword } }
}

/** Brokers here do not connect to each other, so the trust store is only for clients' certificates. */
function trustedOf(
  settings: ListenerSettings,
  isNeeded: boolean,
  error: (why: string) => ListenerError,
): Pick<TlsFiles, 'trustStore'> & Pick<TlsServerOptions, 'ca'> {
  const path = settings.text('ssl.truststore.location')
  const password = settings.text('ssl.truststore.password')
  const inline = inlinePem(settings.text('ssl.truststore.certificates'))
  if (!isNeeded) return {}
  if (path === undefined && inline !== undefined) return { ca: [inline] }
  if (path !== undefined && inline === undefined) {
    return { trustStore: { path: resolve(path), password } }
  }
  const both = path === undefined ? '' : ', not both'
  throw error(`ssl.client.auth needs ssl.truststore.location or ssl.truststore.certificates${both}`)
}

function whyUnusable(message: string): string {
  if (WEAK.test(message))
    return 'its certificate has a short key or a weak signature, such as SHA-1: make a new one, or do without ssl.client.auth'
  if (/mac verify|bad decrypt|bad password/i.test(message))
    return 'the password is wrong or missing'
  if (/mismatch/.test(message)) return 'the key does not belong to the certificate'
  return `it must be PEM with a key and its certificates, PKCS#12 or JKS (${message})`
}
