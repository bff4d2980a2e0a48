// The hashes of credentials and tokens. They depend on their arguments alone, so decisions stay pure.
// biome-ignore lint/style/noRestrictedImports: hashes are pure functions
import { createHash, createHmac, timingSafeEqual } from 'node:crypto'

/** The two keys that a server stores of a salted password (RFC 5802). */
export function scramKeys(
  mechanism: number,
  saltedPassword: Uint8Array,
): { readonly storedKey: Uint8Array; readonly serverKey: Uint8Array } {
  const hash = mechanism === 1 ? 'sha256' : 'sha512'
  const keyOf = (text: string): Uint8Array => createHmac(hash, saltedPassword).update(text).digest()
  return {
    storedKey: new Uint8Array(createHash(hash).update(keyOf('Client Key')).digest()),
    serverKey: new Uint8Array(keyOf('Server Key')),
  }
}

/** The secret of a delegation token; in base64 it is the token's SCRAM password. */
export function tokenHmac(secretKey: string, tokenId: string): Uint8Array {
  return new Uint8Array(createHmac('sha512', secretKey).update(tokenId).digest())
}

export function isSameSecret(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && timingSafeEqual(a, b)
}
