// The client side of the Sockets door over TLS.

import { isIP } from 'node:net'
import process from 'node:process'
import type { Sockets } from '@actorlog/io-interfaces'
import { lookupOptions } from './localhost.ts'
import { copyingSocket, KEEP_ALIVE_MS } from './sockets.ts'

/** How a client secures its connections. Certificates and keys are PEM, as text or bytes, not paths. */
export interface TlsOptions {
  /** The authorities to trust. Default: Node's. */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[]
  /** The client's certificate chain, for brokers that ask for one. */
  readonly cert?: string | Uint8Array
  /** The private key of `cert`. */
  readonly key?: string | Uint8Array
  /** The same as a PKCS#12 file. */
  readonly pfx?: Uint8Array
  /** Decrypts `key` or `pfx`. */
  readonly passphrase?: string
  /** The name that every broker's certificate must have. Default: the broker's host. */
  readonly servername?: string
  /**
   * Whether the certificate must have the broker's name. The default is true. With false, any name is accepted in a
   * certificate that `ca` signed.
   */
  readonly verifyHostname?: boolean
  /** Whether the certificate is checked. The default is true. With false, anybody on the network can read along. */
  readonly rejectUnauthorized?: boolean
}

/** Precedes the code of a failure that came after the TCP connection was made. */
export const TLS_FAILURE = 'TLS:'

/** Connects over TLS. Throws OpenSSL's error if a certificate or key cannot be used. */
export function tlsClientSockets(options: TlsOptions): Pick<Sockets, 'connect'> {
  // Loaded on demand: it costs every plaintext client several milliseconds otherwise.
  const tls = process.getBuiltinModule('node:tls')
  const { ca, cert, key, pfx, passphrase } = options
  const secureContext = tls.createSecureContext({
    ca: ca === undefined ? undefined : [ca].flat().map(asPem),
    cert: cert === undefined ? undefined : asPem(cert),
    key: key === undefined ? undefined : asPem(key),
    pfx: pfx === undefined ? undefined : Buffer.from(pfx),
    passphrase,
    // As in Java, an authority is trusted without the ones above it.
    allowPartialTrustChain: ca !== undefined,
  })
  return {
    connect: ({ host, port }, events) => {
      const socket = tls.connect({
        host,
        port,
        ...lookupOptions(host),
        secureContext,
        // SNI may not name an address.
        servername: options.servername ?? (isIP(host) === 0 ? host : undefined),
        rejectUnauthorized: options.rejectUnauthorized ?? true,
        ...(options.verifyHostname === false ? { checkServerIdentity: () => undefined } : {}),
      })
      let prefix = ''
      const failed = (error: NodeJS.ErrnoException): void => {
        events.failed(prefix + (error.code ?? error.message))
      }
      socket.setNoDelay(true)
      socket.setKeepAlive(true, KEEP_ALIVE_MS)
      socket.once('error', failed)
      socket.once('connect', () => {
        prefix = TLS_FAILURE
      })
      socket.once('secureConnect', () => {
        socket.off('error', failed).pause()
        events.connected(copyingSocket(socket))
      })
    },
  }
}

/** OpenSSL ignores what is no PEM, such as a path, and then trusts nobody without saying why. */
function asPem(given: string | Uint8Array): string {
  const text = typeof given === 'string' ? given : Buffer.from(given).toString('latin1')
  if (text.includes('-----BEGIN ')) return text
  throw new Error('expected PEM text that begins with -----BEGIN, not a path or a binary file')
}
