// Verifies JSON Web Tokens with jose, which is loaded for the first one.

import { readFile } from 'node:fs/promises'
import type { JwtOptions, JwtVerdict, Tokens } from '@actorlog/ports'
import type { JWTPayload, JWTVerifyGetKey } from 'jose'

type Jose = typeof import('jose')

/** A token with an unknown key id fetches the keys again, but not more often than this. */
const REFETCH_PAUSE_MS = 1_000

/** The Tokens port in Node. Keys from a URL are cached; a file is read for each token, so it may be replaced. */
export class NodeTokens implements Tokens {
  readonly #remoteKeys = new Map<string, JWTVerifyGetKey>()

  verify(token: string, options: JwtOptions | undefined, done: (it: JwtVerdict) => void): void {
    this.#verdict(token, options).then(done, (error: unknown) => done({ fault: faultOf(error) }))
  }

  async #verdict(token: string, options: JwtOptions | undefined): Promise<JwtVerdict> {
    const jose = await import('jose')
    if (options === undefined) return verdictOf(jose.UnsecuredJWT.decode(token).payload, 'sub', 0)
    const { issuer, audiences, clockSkewSeconds, subjectClaim } = options
    const { payload } = await jose.jwtVerify(token, await this.#keys(jose, options), {
      clockTolerance: clockSkewSeconds,
      ...(issuer === undefined ? {} : { issuer }),
      ...(audiences.length === 0 ? {} : { audience: [...audiences] }),
    })
    return verdictOf(payload, subjectClaim, clockSkewSeconds)
  }

  async #keys(jose: Jose, { keysUrl, keysRefreshMs }: JwtOptions): Promise<JWTVerifyGetKey> {
    const url = new URL(keysUrl)
    if (url.protocol === 'file:') {
      return jose.createLocalJWKSet(JSON.parse(await readFile(url, 'utf8')))
    }
    const keys =
      this.#remoteKeys.get(keysUrl) ??
      jose.createRemoteJWKSet(url, {
        cacheMaxAge: keysRefreshMs,
        cooldownDuration: REFETCH_PAUSE_MS,
      })
    this.#remoteKeys.set(keysUrl, keys)
    return keys
  }
}

function verdictOf(payload: JWTPayload, subjectClaim: string, skewSeconds: number): JwtVerdict {
  const subject = payload[subjectClaim]
  if (typeof subject !== 'string' || subject.trim() === '') {
    return { fault: `the token has no "${subjectClaim}" claim` }
  }
  if (payload.exp === undefined) return { fault: 'the token has no "exp" claim' }
  // A token that only the tolerance admits needs a session that has not ended already.
  const isPast = payload.exp * 1000 <= Date.now()
  return { subject, expiresAtMs: (payload.exp + (isPast ? skewSeconds : 0)) * 1000 }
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
