// The keys that verify tokens, from a URL or a file. Those that were loaded last stay in use while their source fails.

import { readFile } from 'node:fs/promises'
import { exponentialBackoffMs, type JwtOptions } from '@actorlog/io-interfaces'
import type { JWTVerifyGetKey } from 'jose'

const FETCH_MS = 5_000
const REDIRECTS_MAX = 5
const KEY_SET_BYTES_MAX = 1024 * 1024
/** A token with an unknown key id fetches the keys again, but not more often than this. */
const REFETCH_PAUSE_MS = 1_000
/** A refresh interval or backoff of 0 would keep the endpoint busy. */
const PAUSE_MS_MIN = 100
const TIMER_MS_MAX = 2 ** 31 - 1

/** One JSON Web Key Set. A file is read for each token, so it may be replaced. */
export class TokenKeys {
  readonly #options: JwtOptions
  readonly #url: URL
  readonly #closed = new AbortController()
  #keys: JWTVerifyGetKey | undefined
  #loading: Promise<void> | undefined
  #refetchAt = 0
  #failures = 0
  #timer: NodeJS.Timeout | undefined

  constructor(options: JwtOptions) {
    this.#options = options
    this.#url = new URL(options.keysUrl)
  }

  /** Loads the keys now, and again after each refresh interval, until `close`. */
  async keepCurrent(): Promise<void> {
    await this.#load()
    if (this.#closed.signal.aborted) return
    const { keysRefreshMs, keysRetryMs = 100, keysRetryMaxMs = 10_000 } = this.#options
    const retryMs = exponentialBackoffMs(keysRetryMs, this.#failures - 1, keysRetryMaxMs)
    const pauseMs = Math.max(PAUSE_MS_MIN, this.#failures === 0 ? keysRefreshMs : retryMs)
    this.#timer = setTimeout(() => this.keepCurrent(), Math.min(pauseMs, TIMER_MS_MAX)).unref()
  }

  close(): void {
    clearTimeout(this.#timer)
    this.#closed.abort()
  }

  /** The key for a token's header. */
  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    if (this.#keys === undefined || this.#url.protocol === 'file:') await this.#load()
    try {
      return await this.#select(header, token)
    } catch (error) {
      if (this.#keys === undefined) throw error
      const isPaused = performance.now() < this.#refetchAt
      if (isPaused && this.#loading === undefined) throw error
      if (!isPaused) this.#refetchAt = performance.now() + REFETCH_PAUSE_MS
      await this.#load()
      return this.#select(header, token)
    }
  }

  readonly #select: JWTVerifyGetKey = async (header, token) => {
    if (this.#keys === undefined) throw new Error('no keys have been loaded')
    try {
      return await this.#keys(header, token)
    } catch (error) {
      const { errors } = await import('jose')
      // Of several keys that fit a token without a key id, Kafka tries the first.
      if (error instanceof errors.JWKSMultipleMatchingKeys)
        for await (const key of error) return key
      throw error
    }
  }

  /** Never rejects: a failure is a warning, once for each outage. */
  #load(): Promise<void> {
    this.#loading ??= this.#read(this.#url, REDIRECTS_MAX)
      .then(async (text) => {
        const { createLocalJWKSet } = await import('jose')
        this.#keys = createLocalJWKSet(JSON.parse(text.trim()))
        this.#failures = 0
      })
      .catch((error: NodeJS.ErrnoException) => {
        if (this.#failures++ > 0 || this.#closed.signal.aborted) return
        // The parser's message quotes what it read.
        const why = error instanceof SyntaxError ? 'not JSON' : (error.code ?? error.message)
        const effect = this.#keys ? 'those loaded before stay in use' : 'tokens are refused'
        const { protocol, host, pathname } = this.#url
        const text = `cannot load the keys at ${protocol}//${host}${pathname} (${why}); ${effect}`
        process.emitWarning(text, { code: 'ACTORLOG_TOKEN_KEYS' })
      })
      .finally(() => {
        this.#loading = undefined
      })
    return this.#loading
  }

  /** Not by `fetch`, which cannot be told whom to trust. Like Java, it follows redirects that keep the protocol. */
  async #read(url: URL, redirectsLeft: number): Promise<string> {
    if (url.protocol === 'file:') return readFile(url, 'utf8')
    const { get } = await (url.protocol === 'https:' ? import('node:https') : import('node:http'))
    const { keysCa } = this.#options
    const trust = keysCa && { ca: [...keysCa], allowPartialTrustChain: true }
    return new Promise((resolve, reject) => {
      const options = { ...trust, agent: false, signal: this.#closed.signal }
      const request = get(url, options, (response) => {
        const chunks: Buffer[] = []
        let length = 0
        response.on('error', reject).on('end', () => resolve(Buffer.concat(chunks).toString()))
        response.on('data', (chunk: Buffer) => {
          chunks.push(chunk)
          length += chunk.length
          if (length > KEY_SET_BYTES_MAX) fail('larger than 1 MiB')
        })
        const { statusCode = 0, headers } = response
        if (statusCode === 200) return
        const { location = '' } = statusCode >= 300 && statusCode < 400 ? headers : {}
        const next =
          location && URL.canParse(location, url.href) ? new URL(location, url) : undefined
        if (next?.protocol !== url.protocol || redirectsLeft === 0)
          return fail(`status ${statusCode}`)
        resolve(this.#read(next, redirectsLeft - 1))
        request.destroy()
      })
      const fail = (why: string): void => {
        reject(new Error(why))
        request.destroy()
      }
      const timer = setTimeout(() => fail('no response'), FETCH_MS)
      request.on('error', reject).on('close', () => clearTimeout(timer))
    })
  }
}
