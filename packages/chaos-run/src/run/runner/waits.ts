// Waiting with promises, in the time of a world.
import { setMaxListeners } from 'node:events'
import type { Removal } from '@actorlog/chaos/world'
import type { ApplicationWorld } from './application-world.ts'

/** Faults that need an exact moment wait for an event instead. */
const POLL_MS = 50

/** The waits of one run. */
export class Waits {
  readonly #world: Pick<ApplicationWorld, 'later' | 'wake'>
  readonly #over: AbortSignal

  /** Every wait ends when `over` aborts. */
  constructor(world: Pick<ApplicationWorld, 'later' | 'wake'>, over: AbortSignal) {
    this.#world = world
    this.#over = over
  }

  get isOver(): boolean {
    return this.#over.aborted
  }

  /** The value that `listen` passes on first; undefined after `ms`, or when a signal aborts. */
  event<Value>(
    listen: (done: (value: Value) => void) => Removal | undefined,
    ms: number = Number.POSITIVE_INFINITY,
    signal: AbortSignal = this.#over,
  ): Promise<Value | undefined> {
    const signals = [signal, this.#over]
    setMaxListeners(0, ...signals)
    if (signals.some(({ aborted }) => aborted)) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      let isDone = false
      let remove: Removal | undefined
      const end = (value?: Value): void => {
        isDone = true
        remove?.()
        cancel?.()
        for (const each of signals) each.removeEventListener('abort', giveUp)
        resolve(value)
        this.#world.wake?.()
      }
      const giveUp = (): void => end()
      const cancel = Number.isFinite(ms) ? this.#world.later(Math.max(0, ms), giveUp) : undefined
      for (const each of signals) each.addEventListener('abort', giveUp)
      remove = listen(end)
      if (isDone) remove?.()
    })
  }

  /** False if a signal aborts first. */
  async sleep(ms: number, signal: AbortSignal = this.#over): Promise<boolean> {
    await this.event(() => undefined, ms, signal)
    return !signal.aborted && !this.isOver
  }

  /** Waits until the condition holds, at most `ms`; resolves to whether it does. */
  async until(condition: () => boolean, ms?: number, signal?: AbortSignal): Promise<boolean> {
    const poll = (done: (isSo: true) => void): Removal => {
      let cancel: Removal | undefined
      const look = (): void => {
        if (condition()) done(true)
        else cancel = this.#world.later(POLL_MS, look)
      }
      look()
      return () => cancel?.()
    }
    return (await this.event(poll, ms, signal)) ?? false
  }
}
