// How fast the application works and commits, measured on the wire, so that a busy machine moves the aims with it.

import type { Aim } from '@actorlog/chaos/plan'
import type { Origin } from '../../tap/events.ts'

/** Odd, for a median; few, so that it follows a change of load. */
const SAMPLES_MAX = 9
/** Commits that are closer are one round, such as one for each partition. */
const ROUND_MS = 20

/** The recent intervals of one application. */
export class Pace {
  /** The last commit, and whose it was. */
  lastCommit: { readonly atMs: number; readonly instance: number | undefined } | undefined
  readonly #commitGaps: number[] = []
  readonly #workGaps: number[] = []
  readonly #commitsAtMs = new Map<number | undefined, number>()
  #fetchedAtMs: number | undefined

  /** The usual time between two commits of an instance. */
  get commitMs(): number | undefined {
    return medianOf(this.#commitGaps)
  }

  /** The usual time from a fetch to the first send or commit after it. */
  get workMs(): number | undefined {
    return medianOf(this.#workGaps)
  }

  observe(aim: Aim, { instance }: Origin, atMs: number): void {
    if (aim === 'fetch') this.#fetchedAtMs = atMs
    else if (this.#fetchedAtMs !== undefined) {
      add(this.#workGaps, atMs - this.#fetchedAtMs)
      this.#fetchedAtMs = undefined
    }
    if (aim !== 'commit') return
    const gapMs = atMs - (this.#commitsAtMs.get(instance) ?? atMs)
    if (gapMs >= ROUND_MS) add(this.#commitGaps, gapMs)
    this.#commitsAtMs.set(instance, atMs)
    this.lastCommit = { atMs, instance }
  }
}

function add(samples: number[], ms: number): void {
  if (samples.push(ms) > SAMPLES_MAX) samples.shift()
}

function medianOf(samples: readonly number[]): number | undefined {
  return samples.toSorted((a, b) => a - b)[samples.length >> 1]
}
