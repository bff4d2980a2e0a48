// Requests to the cluster's HTTP API, with the token from the address that `start` printed.

import { registerBrowser, signIn } from './sign-in.ts'

const TIMEOUT_MS = 70_000
const UNANSWERED_CODES = ['OUTCOME_UNKNOWN', 'TIMED_OUT', 'REQUEST_TIMED_OUT']

/** The token of the link that this page was opened with, until the browser has registered with it. */
let linkToken: string | undefined
/** Requests that are refused together share one sign-in. */
let signingIn: Promise<string | undefined> | undefined

/** A failed request; `status` is 0 if the server did not respond. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly hint?: string,
    readonly code?: string,
  ) {
    super(message)
  }
}

/** A request that may have changed something has got no answer, from the server or from the brokers. */
export class UnknownOutcome extends ApiError {}

/** Moves the token out of the address, so that it appears in no screenshot or copied link. */
export function takeToken(): void {
  const [, token, page] = /^#token=([\w-]+)(?:&page=([a-z]+))?$/.exec(location.hash) ?? []
  if (token === undefined) return
  localStorage.setItem('token', token)
  linkToken = token
  history.replaceState(null, '', page ? `#/${page}` : (localStorage.getItem('wanted') ?? '#/'))
  localStorage.removeItem('wanted')
}

/** After the link was opened: has the cluster remember this browser, so that a bookmark works after a restart. */
export function rememberBrowser(cluster: string): void {
  const token = linkToken
  linkToken = undefined
  // A browser without storage or without Web Crypto needs the link of each start, and the page then says so.
  if (token === localStorage.getItem('token') && token)
    registerBrowser(cluster, token).catch(() => {})
}

/** Whether there is another token now than the one that was refused. */
async function renewToken(refused: string | null): Promise<boolean> {
  if (localStorage.getItem('token') !== refused) return true
  signingIn ??= signIn()
    .catch(() => undefined)
    .finally(() => {
      signingIn = undefined
    })
  const token = await signingIn
  if (token !== undefined) localStorage.setItem('token', token)
  return token !== undefined
}

export function withQuery(path: string, query: Record<string, string | number | boolean>): string {
  const pairs = Object.entries(query).map(([name, value]) => [name, String(value)])
  return `${path}?${new URLSearchParams(pairs)}`
}

async function respond(
  method: string,
  path: string,
  body: object | string | undefined,
  signal: AbortSignal,
): Promise<Response> {
  const send = (): Promise<Response> =>
    fetch(path, {
      method,
      headers: { authorization: `Bearer ${localStorage.getItem('token')}` },
      body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
      signal,
    }).catch(lost)
  const token = localStorage.getItem('token')
  let response = await send()
  // Another cluster may have the port by now, so a change is not sent again before the page has shown which it is.
  if (response.status === 401 && method === 'GET' && (await renewToken(token)))
    response = await send()
  if (response.ok) return response
  const { error, hint, code } = await response.json().catch(lost)
  throw new ApiError(response.status, error, hint, code)
}

function lost(): never {
  throw new ApiError(0, 'The cluster does not respond.')
}

/** A `body` that is a string is JSON already. */
export async function request<Result>(
  method: string,
  path: string,
  body?: object | string,
): Promise<Result> {
  try {
    const response = await respond(method, path, body, AbortSignal.timeout(TIMEOUT_MS))
    return await response.json().catch(lost)
  } catch (cause) {
    const { status, message, hint, code } = apiErrorOf(cause)
    const isUnanswered = status === 0 || UNANSWERED_CODES.includes(code ?? '')
    throw method !== 'GET' && isUnanswered ? new UnknownOutcome(status, message, hint, code) : cause
  }
}

/** Posts `body`, and yields the lines of the response as they arrive. */
export async function* requestLines<Line>(
  path: string,
  body: object,
  signal: AbortSignal,
): AsyncGenerator<Line> {
  const response = await respond('POST', path, body, signal)
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
  for (let begun = ''; reader !== undefined;) {
    const { value } = await reader.read().catch(lost)
    if (value === undefined) return
    const [first, ...others] = value.split('\n')
    const lines = [begun + first, ...others]
    begun = lines.pop() ?? ''
    for (const line of lines.map((it) => JSON.parse(it))) {
      if ('error' in line) throw new ApiError(500, line.error, line.hint)
      yield line
    }
  }
}

export function apiErrorOf(error: unknown): ApiError {
  return error instanceof ApiError ? error : new ApiError(0, String(error))
}
