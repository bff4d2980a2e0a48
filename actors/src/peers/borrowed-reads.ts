// The regions that partitions on further threads lend to the fetches of their broker.
import type { Context } from '@actorlog/runtime'
import { BorrowedRegions } from '@actorlog/storage'
import { ThreadMeter } from '../view/thread-meter.ts'
import type { HeldRead } from './read-space.ts'

/** For so long, a region may keep a removed segment open. */
const SWEEP_MS = 1_000

/** The timer that the actor passes on to `sweep`. */
export interface SweepMessages {
  sweepDue(message: object): void
}

/** Opens the files of lent regions, and closes them in time. */
export class BorrowedReads {
  /** Made for the first lent region. */
  #regions: BorrowedRegions | undefined
  #isSweepSet = false

  /** Gives a reply with a lent region one of this thread. False if its records must be read again. */
  take(read: HeldRead, context: Context<SweepMessages>): boolean {
    if (read.lentRegion === undefined) return true
    this.#regions ??= borrowedRegions(context)
    read.region = this.#regions.take(read.lentRegion)
    this.#setSweep(context)
    return read.region !== undefined
  }

  sweep(context: Context<SweepMessages>): void {
    this.#isSweepSet = false
    this.#regions?.sweep()
    this.#setSweep(context)
  }

  #setSweep(context: Context<SweepMessages>): void {
    if (this.#isSweepSet || this.#regions?.isEmpty !== false) return
    this.#isSweepSet = true
    context.startTimer('sweep', SWEEP_MS, { type: 'sweepDue' })
  }
}

function borrowedRegions(context: Context<SweepMessages>): BorrowedRegions {
  const meter = ThreadMeter.of(context)
  return new BorrowedRegions(context.doors.files, (sizeBytes) => {
    meter.sendfileBytes += sizeBytes
  })
}
