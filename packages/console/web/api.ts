// Requests to the cluster's HTTP API, with the token from the address that `start` printed.

const TIMEOUT_MS = 70_000

/** A failed request; `status` is 0 if the server did not respond. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly hint?: string,
  ) {
    super(message)
  }
}

/** Moves the token out of the address, so that it appears in no screenshot or copied link. */
export function takeToken(): void {
  const [, token] = /^#token=([\w-]+)$/.exec(location.hash) ?? []
  if (token === undefined) return
  localStorage.setItem('token', token)
  history.replaceState(null, '', '#/')
}

export function withQuery(path: string, query: Record<string, string | number | boolean>): string {
  const pairs = Object.entries(query).map(([name, value]) => [name, String(value)])
  return `${path}?${new URLSearchParams(pairs)}`
}

/** A `body` that is a string is JSON already. */
export async function request<Result>(
  method: string,
  path: string,
  body?: object | string,
): Promise<Result> {
  const response = await fetch(path, {
    method,
    headers: { authorization: `Bearer ${localStorage.getItem('token')}` },
    body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(() => {
    throw new ApiError(0, 'The cluster does not respond.')
  })
  const json = await response.json()
  if (!response.ok) throw new ApiError(response.status, json.error, json.hint)
  return json
}

export function apiErrorOf(error: unknown): ApiError {
  return error instanceof ApiError ? error : new ApiError(0, String(error))
}
