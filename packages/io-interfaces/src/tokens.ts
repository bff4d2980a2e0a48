// The door for verifying JSON Web Tokens, whose keys may have to be fetched.

/** What a signed token must satisfy. */
export interface JwtOptions {
  /** A JSON Web Key Set: an `http:`, `https:` or `file:` URL. */
  readonly keysUrl: string
  readonly keysRefreshMs: number
  /** The first pause after the keys could not be loaded, which doubles up to the second. */
  readonly keysRetryMs?: number
  readonly keysRetryMaxMs?: number
  /** The authorities of an `https:` URL, as PEM. Left out: Node's. */
  readonly keysCa?: readonly string[] | undefined
  readonly issuer?: string | undefined
  /** The token must name one of these; if there are none, it must name no audience. */
  readonly audiences: readonly string[]
  /** Without `audiences`, the token may name any audience. */
  readonly takesAnyAudience?: boolean
  readonly subjectClaim: string
  readonly scopeClaim?: string
  readonly clockSkewSeconds: number
}

/** Whose token it is and until when, or why it is refused. A `fault` never quotes the token. */
export type JwtVerdict =
  | {
      readonly subject: string
      readonly expiresAtMs: number
      /** As builds before 0.2.0 spelled it. */
      readonly earlierSubject?: string
    }
  | { readonly fault: string }

/** Verifies tokens. */
export interface Tokens {
  /** Loads the keys for this object of options, and keeps them current until `close`. */
  watchKeys(options: JwtOptions): { close(): void }
  /** Calls `done` once, later. Without `options`, only unsigned tokens are taken. */
  verify(token: string, options: JwtOptions | undefined, done: (verdict: JwtVerdict) => void): void
}
