// What all SASL mechanisms share: the steps of an exchange, and what they need from the broker.
import type { JwtVerdict } from '@actorlog/io-interfaces'
import type { EarlierPrincipal } from './principal.ts'

export type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512'

/** What a server keeps of a SCRAM password (RFC 5802). */
export interface ScramSecret {
  readonly salt: Uint8Array
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
  readonly iterations: number
}

/** Who has authenticated. */
export interface Identity {
  readonly principal: string
  readonly earlier?: readonly EarlierPrincipal[] | undefined
  /** Wall-clock milliseconds; left out: the credential does not expire. */
  readonly expiresAtMs?: number | undefined
  readonly isDelegationToken?: boolean
}

/** A SCRAM secret, and whom it proves. */
export interface ScramAccount {
  readonly secret: ScramSecret
  readonly identity: Identity
}

/** The broker's credentials and cryptography. */
export interface SaslEnvironment {
  hash(mechanism: ScramMechanism, bytes: Uint8Array): Uint8Array
  hmac(mechanism: ScramMechanism, key: Uint8Array, text: string): Uint8Array
  /** Takes the same time wherever the two differ. */
  areEqual(a: Uint8Array, b: Uint8Array): boolean
  /** Unpredictable, printable, and without a comma. */
  nonce(): string
  isPlainPassword(user: string, password: string): boolean
  /** Of a user of PLAIN; undefined: `User:` and the name. */
  plainPrincipal?(user: string): string | undefined
  scramUser(mechanism: ScramMechanism, user: string): ScramAccount | undefined
  /** Undefined also for a token that has expired. */
  scramToken(mechanism: ScramMechanism, tokenId: string): ScramAccount | undefined
}

/** The server's move after a message of the client. No `failure` quotes that message, which may hold a secret. */
export type Step =
  | { readonly challenge: string; readonly next: Exchange }
  | { readonly identity: Identity; readonly reply: string }
  | { readonly failure: string }
  /** The broker must verify a bearer token, and continue with the result. */
  | { readonly token: string; readonly verified: (verdict: JwtVerdict) => Step }

/** Takes the client's next message. */
export type Exchange = (message: string) => Step

/** Undoes the escapes of a name in a GS2 header or SCRAM message; undefined if it has a stray `=`. */
export function unescapedName(name: string): string | undefined {
  if (/=(?!2C|3D)/.test(name)) return undefined
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=')
}
