// A TLS server that hands over only sockets whose handshake is complete, and whose certificate, if any, is trusted.

import type { X509Certificate } from 'node:crypto'
import { createServer as createNetServer, type Socket as NetSocket, type Server } from 'node:net'
import process from 'node:process'
import type { SecureContextOptions, TLSSocket } from 'node:tls'
import type { ListenerEvents, Peer, TlsServerOptions } from '@actorlog/io-interfaces'
import { maySign } from './certificate-fields.ts'
import { distinguishedName, earlierDistinguishedNames } from './distinguished-name.ts'
import { certificatesOf, versionOf } from './tls-files.ts'

/** For the whole handshake; Node's own limit restarts with every byte. */
const HANDSHAKE_MS = 10_000
/** Unfinished handshakes of one listener; beyond it the oldest is dropped. */
const HANDSHAKES_MAX = 1024
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/** What the owner of a TLS server decides and hears. */
export interface TlsServerEvents extends Pick<ListenerEvents, 'refused' | 'abandoned'> {
  admits(socket: NetSocket): boolean
  secured(socket: TLSSocket, peer: NonNullable<Peer['tls']>): void
}

/** The options as `tls.createSecureContext` takes them. */
export function secureContextOptions(tls: TlsServerOptions): SecureContextOptions {
  const { cert, key, pfx, passphrase, ca, ciphers, minVersion, maxVersion } = tls
  return {
    cert,
    key,
    passphrase,
    ciphers,
    // OpenSSL skips DHE suites that have no parameters.
    dhparam: ciphers === undefined ? undefined : 'auto',
    minVersion,
    maxVersion,
    pfx: pfx === undefined ? undefined : Buffer.from(pfx, 'base64'),
    ca: ca === undefined ? undefined : [...ca],
  }
}

/** A server that is not listening yet. When it closes, `dropHandshakes` must be called. */
export function tlsServer(
  tls: TlsServerOptions,
  events: TlsServerEvents,
): { readonly server: Server; readonly dropHandshakes: () => void } {
  const handshakes = new Map<string, { socket: NetSocket; timer: NodeJS.Timeout }>()
  const finish = (peer: string): NetSocket | undefined => {
    const handshake = handshakes.get(peer)
    handshakes.delete(peer)
    clearTimeout(handshake?.timer)
    return handshake?.socket
  }
  const refuse = (socket: NetSocket, reason: string): void => {
    events.refused?.({ host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 }, reason)
    finish(peerOf(socket))
    socket.destroy()
  }
  const outcomes: HandshakeEvents = {
    refuse,
    secured: (socket, peer) => {
      finish(peerOf(socket))
      events.secured(socket, peer)
    },
  }
  const currentServer = renewing(tls, (options) => handshakeServer(options, outcomes))
  const options = { pauseOnConnect: true, noDelay: true, keepAlive: true }
  const server = createNetServer(options, async (socket) => {
    if (!events.admits(socket)) return void socket.destroy()
    const [oldest] = handshakes.keys()
    if (oldest !== undefined && handshakes.size >= HANDSHAKES_MAX) finish(oldest)?.destroy()
    const peer = peerOf(socket)
    const timer = setTimeout(() => refuse(socket, 'it took too long'), HANDSHAKE_MS)
    finish(peer)?.destroy()
    handshakes.set(peer, { socket, timer })
    socket.once('close', () => {
      if (handshakes.get(peer)?.socket !== socket) return
      finish(peer)
      if (socket.bytesRead > 0) events.abandoned?.()
    })
    const current = await currentServer()
    if (!socket.destroyed) current.emit('connection', socket)
  })
  const dropHandshakes = (): void => {
    for (const peer of [...handshakes.keys()]) finish(peer)?.destroy()
  }
  return { server, dropHandshakes }
}

/** Gives the server for the certificates that the files hold now, or else for the last ones that could be used. */
function renewing(
  tls: TlsServerOptions,
  serverOf: (tls: TlsServerOptions) => Server,
): () => Promise<Server> {
  const { files } = tls
  let server = serverOf(tls)
  let version = files?.version
  return async () => {
    if (files === undefined || versionOf(files) === version) return server
    const stores = await import('./key-stores.ts')
    // Another connection may have read them meanwhile.
    const current = versionOf(files)
    if (current === version) return server
    version = current
    try {
      server = serverOf({ ...tls, ...certificatesOf(files, stores) })
    } catch (error) {
      const paths = [files.keyStore?.path, files.trustStore?.path].filter(Boolean).join(' or ')
      const why = error instanceof Error ? error.message : String(error)
      const text = `${paths} has changed, but the certificates from before stay in use: ${why}`
      process.emitWarning(text, { code: 'ACTORLOG_CERTIFICATES' })
    }
    return server
  }
}

interface HandshakeEvents extends Pick<TlsServerEvents, 'secured'> {
  refuse(socket: NetSocket, reason: string): void
}

/** A server that does not listen: it is handed connections. Throws if the certificates cannot be used. */
function handshakeServer(tls: TlsServerOptions, { refuse, secured }: HandshakeEvents): Server {
  const requestCert = tls.clientAuth !== 'none'
  // Loaded on demand: they would cost every import of the library several milliseconds.
  const { createServer } = process.getBuiltinModule('node:tls')
  const { constants, X509Certificate } = process.getBuiltinModule('node:crypto')
  const server = createServer({
    ...secureContextOptions(tls),
    requestCert,
    rejectUnauthorized: tls.clientAuth === 'required',
    // A resumed session does not have the client's whole chain.
    secureOptions: requestCert ? constants.SSL_OP_NO_TICKET : 0,
  })
  // Java trusts every certificate of a trust store, not only roots. Node's servers drop `allowPartialTrustChain`.
  Reflect.get(server, '_sharedCreds')?.context?.setAllowPartialTrustChain?.()
  const trusted = (tls.ca?.join('\n').match(CERTIFICATE) ?? []).map((it) => new X509Certificate(it))
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    // A check whether the port is open is no fault.
    if (error.code === 'ECONNRESET' && !socket.authorizationError) return void socket.destroy()
    refuse(socket, String(socket.authorizationError ?? error.code ?? 'unknown error'))
  })
  server.on('secureConnection', (socket) => {
    const chain = requestCert ? chainOf(socket) : []
    const [own] = chain
    if (own === undefined) return secured(socket, { subject: undefined })
    // Node also trusts the authorities in a PKCS#12 key store; Kafka trusts only the trust store.
    const anchor = chain.findIndex((link) => trusted.some(({ raw }) => raw.equals(link.raw)))
    if (!socket.authorized || anchor < 0 || !isSignedChain(chain.slice(0, anchor + 1))) {
      return refuse(socket, 'the client certificate is not trusted')
    }
    let subject: string
    try {
      // OpenSSL is also content with a key for key agreement; Java is not.
      if (!maySign(own)) return refuse(socket, 'the client certificate is not for signatures')
      subject = distinguishedName(own)
    } catch {
      return refuse(socket, 'the client certificate is not in DER')
    }
    secured(socket, { subject, earlierSubjects: earlierDistinguishedNames(own) })
  })
  return server
}

function peerOf({ remoteAddress, remotePort, localAddress }: NetSocket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`
}

/** The client's certificate, followed by its issuers. */
function chainOf(socket: TLSSocket): X509Certificate[] {
  const links = new Set<ReturnType<TLSSocket['getPeerCertificate']>>()
  let link = socket.getPeerCertificate(true)
  for (; link?.raw !== undefined && !links.has(link); link = link.issuerCertificate) links.add(link)
  const { X509Certificate } = process.getBuiltinModule('node:crypto')
  return Array.from(links, ({ raw }) => new X509Certificate(raw))
}

/** Node links a chain by names alone. */
function isSignedChain(chain: readonly X509Certificate[]): boolean {
  return chain.slice(1).every((issuer, at) => chain[at]?.verify(issuer.publicKey))
}
