// Keeps data fresh: one request at a time, and none while the tab is hidden.

import { useEffect, useState } from 'preact/hooks'
import { type ApiError, apiErrorOf, request, takeToken } from './api.ts'

/** The last data stays while later requests fail. */
export interface Polled<Data> {
  readonly data?: Data
  readonly error?: ApiError
}

/** Makes every poll repeat at once, after an action. */
export function refreshAll(): void {
  document.dispatchEvent(new Event('refresh'))
}

/** Counts the changes of the address that the page has not made itself. */
export function useVisit(): number {
  const [visit, setVisit] = useState(0)
  useEffect(() => {
    addEventListener('hashchange', () => {
      takeToken()
      setVisit((it) => it + 1)
      refreshAll()
    })
  }, [])
  return visit
}

/** Starts over when `key` changes. `load` gets its previous result; an interval of Infinity loads once. */
export function useLoaded<Data>(
  key: string,
  load: (previous: Data | undefined) => Promise<Data>,
  intervalMs: number,
): Polled<Data> {
  const [state, setState] = useState<Polled<Data> & { key: string }>({ key })
  useEffect(() => {
    let data: Data | undefined
    let timer: number | undefined
    let [isBusy, isEnded, isDue] = [false, false, false]
    const poll = async (): Promise<void> => {
      clearTimeout(timer)
      isDue = isBusy
      if (isBusy || document.hidden) return
      isBusy = true
      const begun = performance.now()
      let error: ApiError | undefined
      try {
        data = await load(data)
      } catch (cause) {
        error = apiErrorOf(cause)
      }
      isBusy = false
      if (isEnded) return
      setState({ key, data, error })
      // What is slow to answer is asked less often.
      // A read that is made once may be expensive, and what was refused is refused again.
      const pauseMs =
        error && error.status !== 400
          ? 1000
          : Math.max(intervalMs, Math.min(5000, 3 * (performance.now() - begun)))
      if (isDue || Number.isFinite(pauseMs)) timer = setTimeout(poll, isDue ? 0 : pauseMs)
    }
    const wake = (): void => {
      if (Number.isFinite(intervalMs) || data === undefined) void poll()
    }
    document.addEventListener('visibilitychange', wake)
    document.addEventListener('refresh', poll)
    void poll()
    return () => {
      isEnded = true
      clearTimeout(timer)
      document.removeEventListener('visibilitychange', wake)
      document.removeEventListener('refresh', poll)
    }
  }, [key, intervalMs])
  return state.key === key ? state : {}
}

export function usePolled<Data>(path: string, intervalMs = 1000): Polled<Data> {
  return useLoaded<Data>(path, () => request('GET', path), intervalMs)
}
