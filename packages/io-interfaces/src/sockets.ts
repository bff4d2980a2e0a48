// The door to the network: byte streams. Results arrive as events on the thread that opened the door. The receiver
// provides the memory for incoming bytes, so that the kernel can write them to their final place.

/** A listener's or peer's host name or IP address, and its TCP port. */
export interface Address {
  /** The host name or IP address. */
  readonly host: string
  /** The TCP port. */
  readonly port: number
}

/** The stores that a listener's certificates came from. It reads them again when they have changed. */
export interface TlsFiles {
  readonly keyStore?:
    | {
        readonly path: string
        readonly storePassword: string | undefined
        readonly keyPassword: string | undefined
      }
    | undefined
  readonly trustStore?: { readonly path: string; readonly password: string | undefined } | undefined
  /** Of both stores, before they were read. */
  readonly version: string
}

/** The certificate of a TLS listener, and whom it trusts. Plain JSON. */
export interface TlsServerOptions {
  /** PEM. */
  readonly cert?: string | undefined
  readonly key?: string | undefined
  /** PKCS#12 in base64, instead of `cert` and `key`. */
  readonly pfx?: string | undefined
  readonly passphrase?: string | undefined
  /** The authorities of clients' certificates, as PEM. */
  readonly ca?: readonly string[] | undefined
  readonly files?: TlsFiles | undefined
  readonly clientAuth: 'none' | 'requested' | 'required'
  /** OpenSSL's names, separated by colons. Left out: Node's defaults. */
  readonly ciphers?: string | undefined
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3' | undefined
  readonly maxVersion?: 'TLSv1.2' | 'TLSv1.3' | undefined
}

/** Where to listen. A network without TLS ignores `tls`, which shows in the `remote` of its sockets. */
export interface ListenAddress extends Address {
  readonly tls?: TlsServerOptions | undefined
}

/** The other end of a connection. */
export interface Peer extends Address {
  /** Present if it was accepted over TLS. `subject` is that of its verified certificate (RFC 2253). */
  readonly tls?: {
    readonly subject: string | undefined
    readonly earlierSubjects?: EarlierSubjects
  }
}

/** The subject of a certificate as earlier releases spelled it, which stored ACLs may still have. */
export interface EarlierSubjects {
  /** Before 0.2.0. */
  readonly openssl: string
  /** From 0.2.0 to 0.9.0. It garbles each string that is not in UTF-8. */
  readonly java17: string
}

/** Receives the bytes of a socket. */
export interface Receiver {
  /** Memory for the next bytes, at least one byte long; called before each read. */
  buffer(): Uint8Array
  /** `length` bytes have arrived at the start of the memory that `buffer()` returned last. */
  received(length: number): void
}

/** Events of a started socket. */
export interface SocketEvents {
  /** The system has taken all written bytes, after `write` left some pending. */
  drained(): void
  /** The peer has half-closed the connection, and may still await data: the receiver must call `end`. Without this
   *  handler, the socket ends automatically. */
  ended?(): void
  /** The last event: closed by either side, or by a fault with its system code (ECONNRESET, …). */
  closed(code?: string): void
}

/** Bytes of a file that are read only when the socket has room for them. */
export interface FileRegion {
  readonly length: number
  /** Fills `target` with the bytes at `from`. False if that failed, which the region's owner then knows. */
  read(target: Uint8Array, from: number): boolean
  /** Sends the bytes at `from` as `File.transferTo` does. */
  transferTo?(socket: number, from: number): number
}

/** A part of what a socket sends. */
export type SocketPart = Uint8Array | FileRegion

/** A connection: bytes arrive through the receiver and leave through `write`. */
export interface Socket {
  readonly remote: Peer
  /** Starts delivering bytes and events; called once. */
  start(receiver: Receiver, events: SocketEvents): void
  /**
   * Sends the parts in order, with one gathered system call if possible. A part must not change while `pendingBytes`
   * still counts any of it.
   */
  write(parts: readonly Uint8Array[]): void
  /**
   * As `write`; called through `writeParts`. A region is read for as long as `pendingBytes` counts any of it. If it
   * cannot be read, the socket is destroyed: nothing may take the place of its bytes.
   */
  writeRegions?(parts: readonly SocketPart[]): void
  /** The smallest region that is worth giving to this socket. Undefined while it would copy every one. */
  readonly regionBytesMin?: number | undefined
  /** Written bytes that the system has not taken yet. */
  readonly pendingBytes: number
  /** An injected fault has acted on this connection, so its end says nothing about the peer. Left out: false. */
  readonly hasMetFault?: boolean
  /** Stops reading, until `resume`: backpressure on the peer. */
  pause(): void
  resume(): void
  /** Sends the pending bytes, then closes. */
  end(): void
  /** Closes immediately and discards pending bytes. */
  destroy(): void
}

/** Events of a listener, in the order they happen. */
export interface ListenerEvents {
  listening(address: Address): void
  accepted(socket: Socket): void
  /** A client's TLS handshake has failed. */
  refused?(peer: Address, reason: string): void
  /** A client has begun a TLS handshake, and has closed the connection without naming an error. */
  abandoned?(): void
  /** The listener has failed and is closed: EADDRINUSE, EACCES, … */
  failed(code: string): void
}

/** A listening port. */
export interface Listener {
  /** Stops accepting; connections already accepted stay open. */
  close(): void
}

/** The outcome of a connection attempt: exactly one of the two is called, once. */
export interface ConnectEvents {
  connected(socket: Socket): void
  /** ECONNREFUSED, ENOTFOUND, ETIMEDOUT, … */
  failed(code: string): void
}

/** The door: a program's entire access to the network. */
export interface Sockets {
  /** Listens at an address. Port 0 chooses a free one, which `listening` reports. */
  listen(at: ListenAddress, events: ListenerEvents): Listener
  connect(to: Address, events: ConnectEvents): void
}
