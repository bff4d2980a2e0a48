// Repeats a load until its rate has stopped rising, however long a side's compilers take on this machine.
import { stderr } from 'node:process'

/** A rise counts from this factor on. */
const RISE = 1.03
/** No rise for so many runs: a rate that gains half a percent with each is not level. */
const LEVEL_RUNS = 8
/** The rate is the median of so many runs, so that one lucky run sets no mark that hides later rises. */
const SMOOTHED_RUNS = 3
/** The rate must have been level for this share of the whole warm-up: what rose slowly is watched for longer. */
const LEVEL_SHARE = 1 / 3

/** In seconds. */
export interface WarmUpOptions {
  /** The rate must have been level for at least so long under load: creating topics and waiting compile nothing. */
  readonly level: number
  /** By the clock. */
  readonly most: number
}

/** One run of the load. */
export interface WarmUpRun {
  readonly rate: number
  /** Those under load. */
  readonly seconds: number
}

/** How it went. */
export interface WarmUp {
  readonly seconds: number
  readonly loadedSeconds: number
  /** False if the time ran out first; the figures after it then understate that side. */
  readonly isLevel: boolean
  readonly rates: readonly number[]
}

/** Says in one line how it went. */
export async function warmUp(
  name: string,
  run: () => Promise<WarmUpRun>,
  { level, most }: WarmUpOptions,
): Promise<WarmUp> {
  const begun = performance.now()
  const rates: number[] = []
  let [seconds, loaded, isLevel] = [0, 0, false]
  let rise = { rate: 0, loaded: 0, runs: 0 }
  while (!isLevel && seconds < most) {
    const taken = await run()
    rates.push(Number(taken.rate.toPrecision(3)))
    loaded += taken.seconds
    seconds = (performance.now() - begun) / 1000
    if (rates.length < SMOOTHED_RUNS) continue
    const rate = rates.slice(-SMOOTHED_RUNS).sort((a, b) => a - b)[SMOOTHED_RUNS >> 1] ?? 0
    if (rate > rise.rate * RISE) rise = { rate, loaded, runs: rates.length }
    isLevel =
      rates.length - rise.runs >= LEVEL_RUNS &&
      loaded - rise.loaded >= Math.max(level, loaded * LEVEL_SHARE)
  }
  const state = isLevel ? 'level' : 'NOT LEVEL'
  const time = `${seconds.toFixed(0)} s, ${loaded.toFixed(0)} under load`
  stderr.write(`warm-up of ${name}: ${state} after ${time}: ${rates.join(' ')}\n`)
  return { seconds: Math.round(seconds), loadedSeconds: Math.round(loaded), isLevel, rates }
}
