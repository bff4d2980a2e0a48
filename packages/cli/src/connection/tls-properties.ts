// Turns the `ssl.*` properties of Java and of librdkafka into the client's TLS options.

import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { TlsOptions } from '@actorlog/io-node'
import { inlinePem } from '@actorlog/listeners'
import { shellWord } from '@actorlog/user-io/text'
import { usageError } from '../command-error.ts'
import { defined, type Properties } from './properties.ts'

/** The options; empty if no property names a certificate or a check. */
export async function tlsOf(properties: Properties): Promise<TlsOptions> {
  // A store's format is told by its content.
  properties.text('ssl.truststore.type', 'ssl.keystore.type')
  const trustStore = trustStoreOf(properties, 'ssl.truststore.location', 'ssl.ca.location')
  const trustPassword = properties.text('ssl.truststore.password')
  const keyStore = properties.text('ssl.keystore.location')
  const certificateFile = properties.text('ssl.certificate.location')
  const keyFile = properties.text('ssl.key.location')
  const keyPassword = properties.text('ssl.key.password')
  const storePassword = properties.text('ssl.keystore.password')
  const hostCheck = properties.text('ssl.endpoint.identification.algorithm')?.toLowerCase()
  const given: TlsOptions = defined({
    ca: inlinePem(properties.text('ssl.truststore.certificates', 'ssl.ca.pem')),
    cert: inlinePem(properties.text('ssl.keystore.certificate.chain', 'ssl.certificate.pem')),
    key: inlinePem(properties.text('ssl.keystore.key', 'ssl.key.pem')),
    passphrase: storePassword ?? keyPassword,
    verifyHostname: hostCheck === undefined ? undefined : hostCheck !== '' && hostCheck !== 'none',
    rejectUnauthorized: properties.flag('enable.ssl.certificate.verification'),
  })
  if (!(trustStore || keyStore || certificateFile || keyFile)) return given

  const ca = trustStore ? await authoritiesIn(trustStore, trustPassword) : undefined
  return await withKeyStores(({ readKeyStore }) => {
    const pemIn = (path: string): string => {
      const store = readKeyStore(path)
      if ('key' in store) return store.key
      throw usageError(`${path} is not PEM; a PKCS#12 file belongs in ssl.keystore.location`)
    }
    return {
      ...given,
      ...defined({ ca }),
      ...(keyStore ? readKeyStore(keyStore, { storePassword, keyPassword }) : {}),
      ...(certificateFile ? { cert: pemIn(certificateFile) } : {}),
      ...(keyFile ? { key: pemIn(keyFile) } : {}),
    }
  })
}

/** The path that one of these properties gives. `probe` is librdkafka's word for the system's authorities. */
export function trustStoreOf(properties: Properties, ...names: string[]): string | undefined {
  const path = properties.text(...names)
  return path === 'probe' ? undefined : path
}

/** The certificates of a trust store or a folder, as PEM. */
export function authoritiesIn(path: string, password: string | undefined): Promise<string[]> {
  return withKeyStores(({ readTrustStore }) =>
    trustFiles(path).flatMap((it) => readTrustStore(it, password)),
  )
}

/** Loads the readers of stores, and turns their errors into those of a command. */
async function withKeyStores<T>(
  read: (stores: typeof import('@actorlog/io-node/key-stores')) => T,
): Promise<T> {
  const stores = await import('@actorlog/io-node/key-stores')
  try {
    return read(stores)
  } catch (error) {
    if (!(error instanceof stores.KeyStoreError)) throw error
    throw usageError(error.message, ...(error.fix ? [error.fix.map(shellWord).join(' ')] : []))
  }
}

/** The file itself; of a folder, as in OpenSSL, the files that are named after the hash of a subject. */
function trustFiles(path: string): string[] {
  let names: string[]
  try {
    names = readdirSync(path)
  } catch {
    // It is a file, or reading it as one tells what is wrong.
    return [path]
  }
  const hashed = names
    .filter((name) => /^[0-9a-f]{8}\.\d+$/.test(name))
    .map((name) => join(path, name))
  // A link may have outlived its certificate.
  const files = hashed.filter((file) => existsSync(file))
  if (files.length > 0) return files
  throw usageError(
    `the folder ${path} has no certificates under hashed names`,
    `openssl rehash ${shellWord(path)}`,
  )
}
