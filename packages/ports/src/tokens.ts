// The port for verifying JSON Web Tokens, whose keys may have to be fetched.

/** What a signed token must satisfy. */
export interface JwtOptions {
  /** A JSON Web Key Set: an `http:`, `https:` or `file:` URL. */
  readonly keysUrl: string
  readonly keysRefreshMs: number
  readonly issuer?: string | undefined
  /** The token must name one of these, unless there are none. */
  readonly audiences: readonly string[]
  readonly subjectClaim: string
  readonly clockSkewSeconds: number
}

/** Whose token it is and until when, or why it is refused. A `fault` never quotes the token. */
export type JwtVerdict =
  | { readonly subject: string; readonly expiresAtMs: number }
  | { readonly fault: string }

/** Verifies tokens. */
export interface Tokens {
  /** Calls `done` once, later. Without `options`, only unsigned tokens are taken. */
  verify(token: string, options: JwtOptions | undefined, done: (verdict: JwtVerdict) => void): void
}
