// Verifies JSON Web Tokens with jose, which is loaded for the first one, by the rules of Kafka's two validators.

import type { JwtOptions, JwtVerdict, Tokens } from '@actorlog/io-interfaces'
import type { JWTPayload } from 'jose'
import { TokenKeys } from './token-keys.ts'

/** The Tokens door in Node. */
export class NodeTokens implements Tokens {
  readonly #watched = new Map<JwtOptions, TokenKeys>()

  watchKeys(options: JwtOptions): { close(): void } {
    const keys = new TokenKeys(options)
    this.#watched.set(options, keys)
    void keys.keepCurrent()
    return {
      close: () => {
        keys.close()
        if (this.#watched.get(options) === keys) this.#watched.delete(options)
      },
    }
  }

  /** For a broker that was killed on a thread that lives on. */
  close(): void {
    for (const keys of this.#watched.values()) keys.close()
    this.#watched.clear()
  }

  verify(token: string, options: JwtOptions | undefined, done: (it: JwtVerdict) => void): void {
    const verdict = options === undefined ? unsignedVerdict(token) : this.#verdict(token, options)
    verdict.then(done, (error: unknown) => done({ fault: faultOf(error) }))
  }

  async #verdict(token: string, options: JwtOptions): Promise<JwtVerdict> {
    const { jwtVerify } = await import('jose')
    const { issuer, audiences, clockSkewSeconds, subjectClaim } = options
    const { keyOf } = this.#watched.get(options) ?? new TokenKeys(options)
    const { payload } = await jwtVerify(token, keyOf, {
      clockTolerance: clockSkewSeconds,
      ...(issuer === undefined ? {} : { issuer }),
      ...(audiences.length === 0 ? {} : { audience: [...audiences] }),
    })
    const verdict = verdictOf(payload, subjectClaim)
    if ('fault' in verdict) return verdict
    const fault = signedClaimsFault(payload, options)
    if (fault !== undefined) return { fault }
    // Java trims spaces and control characters.
    const subject = verdict.subject.replace(/^[\0- ]+|[\0- ]+$/g, '')
    return { ...verdict, subject, earlierSubject: verdict.subject }
  }
}

async function unsignedVerdict(token: string): Promise<JwtVerdict> {
  const { UnsecuredJWT } = await import('jose')
  // Kafka looks at other times than jose does.
  const { payload } = UnsecuredJWT.decode(token, { clockTolerance: Number.MAX_SAFE_INTEGER })
  const { iat = 0, exp = Number.POSITIVE_INFINITY, scope } = payload
  if (iat * 1000 > Date.now()) return { fault: 'the "iat" claim is in the future' }
  if (exp * 1000 <= Date.now()) return { fault: 'the token has expired' }
  if (typeof (scope ?? '') !== 'string' && !Array.isArray(scope)) {
    return { fault: 'the "scope" claim is neither text nor a list' }
  }
  return verdictOf(payload, 'sub')
}

/** A token that only the clock skew admits gets a session that has ended, as in Kafka. */
function verdictOf(payload: JWTPayload, subjectClaim: string): JwtVerdict {
  const subject = payload[subjectClaim]
  if (!isName(subject)) return { fault: `the token has no "${subjectClaim}" claim` }
  if (payload.exp === undefined) return { fault: 'the token has no "exp" claim' }
  return { subject, expiresAtMs: payload.exp * 1000 }
}

/** What Kafka checks and jose does not. jose has checked that the times are numbers. */
function signedClaimsFault(payload: JWTPayload, options: JwtOptions): string | undefined {
  const { aud, iat, nbf = 0, exp = 0 } = payload
  if (
    options.audiences.length === 0 &&
    !options.takesAnyAudience &&
    aud !== undefined &&
    aud !== null
  ) {
    return 'the token has an "aud" claim, but sasl.oauthbearer.expected.audience is not set'
  }
  if (iat === undefined || iat < 0) return 'the token has no "iat" claim'
  if (exp < iat || exp < nbf) return 'the token expires before its "iat" or "nbf" claim'
  const readsAudience = options.audiences.length > 0 || !options.takesAnyAudience
  const texts = [payload.iss, payload.sub, payload.jti, ...(readsAudience ? [aud].flat() : [])]
  if (texts.some((it) => typeof (it ?? '') !== 'string')) {
    return 'the "iss", "sub", "jti" or "aud" claim is not text'
  }
  const { scopeClaim = 'scope' } = options
  const scope = payload[scopeClaim]
  const scopes: unknown[] = typeof scope === 'string' || Array.isArray(scope) ? [scope].flat() : []
  const distinct = new Set(scopes.filter(isName).map((it) => it.trim()))
  if (distinct.size === scopes.length) return undefined
  return `the "${scopeClaim}" claim has an empty or repeated value`
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && /[^\0- ]/.test(value)
}

/** Clients read this, so it names no path or URL. */
function faultOf(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : ''
  if (code === 'ERR_JWT_EXPIRED') return 'the token has expired'
  if (code === 'ERR_JWT_CLAIM_VALIDATION_FAILED' && error instanceof Error) return error.message
  if (/^ERR_(JWS_SIGNATURE|JWKS_(NO|MULTIPLE)_MATCHING|JOSE_(NOT_SUPPORTED|ALG))/.test(code)) {
    return 'the token is not signed by a known key'
  }
  if (/^ERR_JW[ST]_INVALID/.test(code)) return 'the token is not a JWT of the expected kind'
  return 'the broker cannot load the keys that verify tokens'
}
