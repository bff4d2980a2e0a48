// Asks several brokers the same question, staggered, and takes the first answer. A silent broker delays the answer only
// by the stagger, and a slow one still has its whole request timeout.

import type { ClientDoors } from '../doors.ts'
import { isSecurityFailure } from '../security/tls-errors.ts'

/** A broker that has not answered within this time is no longer waited for alone. */
export const staggerMs = 1500

/**
 * Starts `asks` one after another: the next when one fails or is slow. While any is unanswered, those that have failed
 * are tried again, since their brokers may be back first. Rejects with the last failure once none is left waiting.
 */
export function firstAnswer<T>(
  doors: Pick<ClientDoors, 'timer'>,
  asks: readonly (() => Promise<T>)[],
  afterMs: number = staggerMs,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const untried = [...asks]
    const failed: (() => Promise<T>)[] = []
    let waiting = 0
    let isSettled = false
    let cancel = (): void => {}
    const settle = (): void => {
      isSettled = true
      cancel()
    }
    const start = (ask: () => Promise<T>, isRetry: boolean): void => {
      if (!isRetry) waiting += 1
      ask().then(
        (answer) => {
          settle()
          resolve(answer)
        },
        (error: unknown) => {
          if (isSettled) return
          if (!isRetry) waiting -= 1
          failed.push(ask)
          const isFinal = isSecurityFailure(error)
          if (untried.length > 0 && !isFinal) return next()
          if (waiting > 0 && !isFinal) return
          settle()
          reject(error)
        },
      )
    }
    const next = (): void => {
      cancel()
      cancel = doors.timer(afterMs, next)
      const ask = untried.shift()
      if (ask !== undefined) start(ask, false)
      else for (const again of failed.splice(0)) start(again, true)
    }
    next()
  })
}
