// Polling for tests. A test's own timeout does not end a loop, which would keep the process alive.
// biome-ignore-all lint/style/noRestrictedGlobals: only tests import this file

/** How long and how often `eventually` polls, and what its error says. */
export interface EventuallyOptions {
  /** The condition in words, for the error. The default is its source text. */
  readonly what?: string
  /** Checked after each call of the condition. The default, a minute, allows for a busy machine. */
  readonly timeoutMs?: number
  /** 10 by default. With 0 it polls by `setImmediate`: for a short moment, or while `setTimeout` is mocked. */
  readonly intervalMs?: number
  /** Returns the state that the error shows. */
  readonly seen?: () => unknown
}

type Falsy = false | 0 | 0n | '' | null | undefined

/** The condition was still false at the limit. */
export class PollTimeoutError extends Error {}

/** Calls `condition` until its result is truthy, and resolves to that result. An error of `condition` ends the wait. */
export async function eventually<Found>(
  condition: () => Found | Falsy | PromiseLike<Found | Falsy>,
  { what, timeoutMs = 60_000, intervalMs = 10, seen }: EventuallyOptions = {},
): Promise<Found> {
  const end = performance.now() + timeoutMs
  for (;;) {
    const found = await condition()
    if (found) return found
    if (performance.now() > end) break
    await new Promise((resolve) =>
      intervalMs === 0 ? setImmediate(resolve) : setTimeout(resolve, intervalMs),
    )
  }
  const shown = JSON.stringify(await seen?.(), inNumbers)
  throw new PollTimeoutError(
    `after ${timeoutMs} ms still not: ${what ?? condition}${shown ? `; ${shown}` : ''}`,
  )
}

function inNumbers(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? Number(value) : value
}
