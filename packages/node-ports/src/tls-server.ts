// A TLS server that hands over only sockets whose handshake is complete, and whose certificate, if any, is trusted.

import { constants, X509Certificate } from 'node:crypto'
import type { Socket as NetSocket, Server } from 'node:net'
import { createServer, type SecureContextOptions, type TLSSocket } from 'node:tls'
import type { ListenerEvents, TlsServerOptions } from '@actorlog/ports'

/** For the whole handshake; Node's own limit restarts with every byte. */
const HANDSHAKE_MS = 10_000
/** Unfinished handshakes of one listener; beyond it the oldest is dropped. */
const HANDSHAKES_MAX = 1024
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/** What the owner of a TLS server decides and hears. */
export interface TlsServerEvents extends Pick<ListenerEvents, 'refused'> {
  admits(socket: NetSocket): boolean
  /** `subject` is that of the client's certificate. */
  secured(socket: TLSSocket, subject: string | undefined): void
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
  const requestCert = tls.clientAuth !== 'none'
  const server = createServer({
    ...secureContextOptions(tls),
    requestCert,
    rejectUnauthorized: tls.clientAuth === 'required',
    // A resumed session does not have the client's whole chain.
    secureOptions: requestCert ? constants.SSL_OP_NO_TICKET : 0,
    noDelay: true,
    keepAlive: true,
  })
  const trusted = (tls.ca?.join('\n').match(CERTIFICATE) ?? []).map((it) => new X509Certificate(it))
  const handshakes = new Map<string, { socket: NetSocket; timer: NodeJS.Timeout }>()
  const finish = (peer: string): NetSocket | undefined => {
    const handshake = handshakes.get(peer)
    handshakes.delete(peer)
    clearTimeout(handshake?.timer)
    return handshake?.socket
  }
  const refuse = (socket: NetSocket, reason: string): void => {
    events.refused?.({ host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 }, reason)
    socket.destroy()
  }
  server.on('connection', (socket: NetSocket) => {
    if (!events.admits(socket)) return void socket.destroy()
    const [oldest] = handshakes.keys()
    if (oldest !== undefined && handshakes.size >= HANDSHAKES_MAX) finish(oldest)?.destroy()
    const peer = peerOf(socket)
    const timer = setTimeout(() => refuse(socket, 'it took too long'), HANDSHAKE_MS)
    finish(peer)?.destroy()
    handshakes.set(peer, { socket, timer })
    socket.once('close', () => handshakes.get(peer)?.socket === socket && finish(peer))
  })
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    // A check whether the port is open is no fault.
    if (error.code === 'ECONNRESET' && !socket.authorizationError) return void socket.destroy()
    refuse(socket, String(socket.authorizationError ?? error.code ?? 'unknown error'))
  })
  server.on('secureConnection', (socket) => {
    finish(peerOf(socket))
    const chain = requestCert ? chainOf(socket) : []
    const [own] = chain
    if (own === undefined) return events.secured(socket, undefined)
    // Node also trusts the authorities in a PKCS#12 key store; Kafka trusts only the trust store.
    const isTrusted = chain.some((link) => trusted.some(({ raw }) => raw.equals(link.raw)))
    if (socket.authorized && isTrusted && isSignedChain(chain)) {
      events.secured(socket, distinguishedName(own))
    } else refuse(socket, 'the client certificate is not trusted')
  })
  const dropHandshakes = (): void => {
    for (const peer of [...handshakes.keys()]) finish(peer)?.destroy()
  }
  return { server, dropHandshakes }
}

function peerOf({ remoteAddress, remotePort, localAddress }: NetSocket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`
}

/** The client's certificate, followed by its issuers. */
function chainOf(socket: TLSSocket): X509Certificate[] {
  const links = new Set<ReturnType<TLSSocket['getPeerCertificate']>>()
  let link = socket.getPeerCertificate(true)
  for (; link?.raw !== undefined && !links.has(link); link = link.issuerCertificate) links.add(link)
  return Array.from(links, ({ raw }) => new X509Certificate(raw))
}

/** Node links a chain by names alone. */
function isSignedChain(chain: readonly X509Certificate[]): boolean {
  return chain.slice(1).every((issuer, at) => chain[at]?.verify(issuer.publicKey))
}

/** The subject as Java writes it (RFC 2253): last part first, and an e-mail address as its object id and DER. */
function distinguishedName({ subject = '' }: X509Certificate): string {
  const parts = subject.split('\n').map((part) => {
    const address = /^emailAddress=(.{1,127})$/.exec(part)?.[1]?.replace(/\\(.)/g, '$1')
    if (address === undefined) return part.replaceAll(' + ', '+')
    const der = Buffer.concat([Buffer.of(0x16, address.length), Buffer.from(address)])
    return `1.2.840.113549.1.9.1=#${der.toString('hex')}`
  })
  return parts.reverse().join(',')
}
