// One HTTP request to a registry, and its failures as ActorlogErrors.

import type { IncomingMessage } from 'node:http'
import { ActorlogError, type CallOptions, durationMs } from '@actorlog/client'
import { CONTENT_TYPE, ERROR_CODES } from '../api.ts'

/** Longer than the 30 s in which our registry answers that it does not know the outcome. */
const DEFAULT_TIMEOUT_MS = 40_000
const RESPONSE_BYTES_MAX = 256 * 1024 * 1024

/** Where a registry is, and how to get in. */
export interface RegistryConnection {
  /** It may have a path, and `user:password@`. */
  readonly url: string
  /** The user name for basic authentication. */
  readonly username?: string | undefined
  /** The password for basic authentication. */
  readonly password?: string | undefined
  /** A bearer token, in place of the password. */
  readonly token?: string | undefined
  /** The authority to trust, as PEM. Default: Node's. */
  readonly ca?: string | undefined
  /** Whether the certificate is checked. The default is true. With false, anybody on the network can read along. */
  readonly rejectUnauthorized?: boolean | undefined
}

/** Answers a request in place of HTTP. */
export type Exchange = (
  method: string,
  path: string,
  body: string | undefined,
) => Promise<{ readonly status: number; readonly text: string }>

/** Sends requests to one registry. Redirects are not followed, so credentials go nowhere else. */
export class Transport {
  /** Without credentials, for messages. */
  readonly url: string
  readonly #authorization: string | undefined
  readonly #exchange: Exchange | undefined
  readonly #tls: Pick<RegistryConnection, 'ca' | 'rejectUnauthorized'>

  constructor(
    { url, username, password, token, ca, rejectUnauthorized = true }: RegistryConnection,
    exchange?: Exchange,
  ) {
    this.#exchange = exchange
    const parsed = URL.canParse(url) ? new URL(url) : undefined
    if (parsed === undefined || !/^https?:$/.test(parsed.protocol)) {
      throw new ActorlogError(
        'INVALID_ARGUMENT',
        'the schema registry needs a valid URL that begins with http:// or https://',
        {
          hint: 'such as http://localhost:8081',
        },
      )
    }
    const { unescape: decoded } = process.getBuiltinModule('node:querystring')
    const login = parsed.username
      ? `${decoded(parsed.username)}:${decoded(parsed.password)}`
      : username && `${username}:${password ?? ''}`
    const basic = login ? `Basic ${Buffer.from(login).toString('base64')}` : undefined
    this.url = parsed.origin + parsed.pathname.replace(/\/+$/, '')
    this.#authorization = token === undefined ? basic : `Bearer ${token}`
    this.#tls = { ca, rejectUnauthorized }
  }

  /** Resolves to the response's JSON. */
  async request(method: string, path: string, body: unknown, call: CallOptions): Promise<unknown> {
    const sent = body === undefined ? undefined : JSON.stringify(body)
    const { status, text } = await (this.#exchange?.(method, path, sent) ??
      this.#overHttp(method, path, sent, call))
    const json = jsonOf(text)
    if (status === 200 && json !== undefined) return json
    throw this.#refusal(status, json)
  }

  async #overHttp(
    method: string,
    path: string,
    body: string | undefined,
    call: CallOptions,
  ): ReturnType<Exchange> {
    const timeoutMs = durationMs(call.timeout ?? DEFAULT_TIMEOUT_MS)
    const late = AbortSignal.timeout(Math.min(Math.ceil(timeoutMs), 2 ** 31 - 1))
    const signal = call.signal ? AbortSignal.any([call.signal, late]) : late
    try {
      const response = await this.#send(method, path, body, signal)
      return { status: response.statusCode ?? 0, text: await textOf(response) }
    } catch (cause) {
      call.signal?.throwIfAborted()
      const why = late.aborted ? `no answer within ${Math.round(timeoutMs)} ms` : reasonOf(cause)
      throw new ActorlogError(
        late.aborted ? 'TIMED_OUT' : 'SCHEMA_REGISTRY_UNREACHABLE',
        `schema registry ${this.url}: ${why}`,
        {
          cause,
          retriable: true,
          hint: 'check that the registry is running, and its URL; a change may have taken effect',
        },
      )
    }
  }

  #send(
    method: string,
    path: string,
    body: string | undefined,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const url = new URL(this.url + path)
    const { request } =
      url.protocol === 'https:'
        ? process.getBuiltinModule('node:https')
        : process.getBuiltinModule('node:http')
    const headers = {
      accept: `${CONTENT_TYPE}, application/json`,
      ...(body !== undefined && { 'content-type': CONTENT_TYPE }),
      ...(this.#authorization !== undefined && { authorization: this.#authorization }),
    }
    const options = { method, headers, signal, ...this.#tls }
    return new Promise((resolve, reject) => {
      const sent = request(url, options, resolve)
      sent.on('error', (error: NodeJS.ErrnoException) => {
        // The server closed an idle connection just as it was used again. Only a deletion cannot be repeated.
        const isStale = sent.reusedSocket && error.code === 'ECONNRESET' && method !== 'DELETE'
        if (isStale) resolve(this.#send(method, path, body, signal))
        else reject(error)
      })
      sent.end(body)
    })
  }

  #refusal(status: number, json: unknown): ActorlogError {
    const { error_code: errno = status, message }: { error_code?: unknown; message?: unknown } =
      Object(json)
    const known = Object.entries(ERROR_CODES)
    const byStatus = { 401: 'UNAUTHORIZED', 403: 'FORBIDDEN', 409: 'INCOMPATIBLE_SCHEMA' }[status]
    const name = byStatus ?? known.find(([, code]) => code === errno)?.[0] ?? 'ERROR'
    const code = /SCHEMA|SUBJECT|VERSION|REFERENCE/.test(name) ? name : `SCHEMA_REGISTRY_${name}`
    const text =
      typeof message === 'string'
        ? message
        : `${this.url} answered with status ${status}, and not as a schema registry`
    return new ActorlogError(code, text.slice(0, 10_000), {
      errno: Number(errno),
      retriable: status >= 500 || status === 429,
    })
  }
}

async function textOf(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response) {
    bytes += chunk.length
    if (bytes > RESPONSE_BYTES_MAX)
      throw new Error(`the response has more than ${RESPONSE_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** A failure to connect to several addresses has a code and no message. */
function reasonOf(cause: unknown): string {
  return cause instanceof Error ? cause.message || String(Object(cause).code) : String(cause)
}
