// Sources of bearer tokens for the command line: an OAuth 2 token endpoint, a file, or Kafka's unsigned test tokens.

import { fileURLToPath } from 'node:url'
import { ActorlogError } from '@actorlog/client'
import { readTextFile } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'

const requestTimeoutMs = 10_000
const responseBytesMax = 1024 * 1024
const usualLifetimeSeconds = 60
/** A cached token is used for this part of its life, so that a session that begins with it is not over at once. */
const lifetimePart = 0.5

/** The credentials of OAuth's client credentials grant. */
export interface OAuthClient {
  readonly id: string | undefined
  readonly secret: string | undefined
  readonly scope: string | undefined
}

/** Tokens from `url`. A `file:` URL is read anew each time, as by the Java client. */
export function endpointToken(url: string, client: OAuthClient): () => string | Promise<string> {
  if (!/^(https?|file):/.test(url) || !URL.canParse(url)) {
    throw usageError('sasl.oauthbearer.token.endpoint.url must be an http, https or file URL')
  }
  if (url.startsWith('file:')) return () => readTextFile(fileURLToPath(url)).trim()
  let cached: { readonly token: string; readonly until: number } | undefined
  return async () => {
    if (cached !== undefined && Date.now() < cached.until) return cached.token
    const { token, seconds } = await requestToken(url, client)
    cached = { token, until: Date.now() + seconds * 1000 * lifetimePart }
    return token
  }
}

async function requestToken(
  url: string,
  { id = '', secret = '', scope }: OAuthClient,
): Promise<{ token: string; seconds: number }> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { authorization: `Basic ${Buffer.from(`${id}:${secret}`).toString('base64')}` },
    body: new URLSearchParams({ grant_type: 'client_credentials', ...(scope ? { scope } : {}) }),
    redirect: 'error',
    signal: AbortSignal.timeout(requestTimeoutMs),
  })
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of response.body ?? []) {
    size += chunk.length
    if (size > responseBytesMax) throw new Error('the token endpoint answered with more than 1 MiB')
    chunks.push(chunk)
  }
  if (response.status === 400 || response.status === 401) {
    const message = `the token endpoint refused the client with status ${response.status}`
    throw new ActorlogError('SASL_AUTHENTICATION_FAILED', message, {
      hint: 'check client id, secret and scope',
    })
  }
  if (!response.ok) throw new Error(`the token endpoint answered with status ${response.status}`)
  const { access_token: token, expires_in: seconds } = JSON.parse(Buffer.concat(chunks).toString())
  if (typeof token !== 'string') throw new Error('the token endpoint answered without access_token')
  return { token, seconds: typeof seconds === 'number' ? seconds : usualLifetimeSeconds }
}

/** A JWT without a signature, valid for an hour, as a broker without a key set accepts it. */
export function unsignedToken(subject: string): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')
  const now = Math.floor(Date.now() / 1000)
  return `${part({ alg: 'none' })}.${part({ sub: subject, iat: now, exp: now + 3600 })}.`
}
