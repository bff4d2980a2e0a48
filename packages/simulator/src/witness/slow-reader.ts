// Holds the newest regions that a broker has sent, as a client would that has stopped reading, and reads them again
// from time to time. So a run tries long delays too, without a client waiting for them.
import type { FileRegion } from '@actorlog/io-interfaces'
import type { RereadRegion } from '@actorlog/simulator-checkers/invariants'
import { LogRegion } from '@actorlog/storage'
import type { DiskPart } from '../world/parts.ts'

const REGIONS_MAX = 32
const PAUSE_US = 1_000_000
const READS = 30

/** The surroundings of one life of a broker. */
export interface SlowReaderParts {
  readonly broker: number
  readonly disks: Pick<DiskPart, 'harm' | 'hasRules'>
  /** A truncation ends the regions of a further thread. */
  readonly mayLoseRegions: boolean
  later(us: number, event: () => void): void
  reread(region: RereadRegion): void
}

interface Held {
  readonly region: LogRegion
  readonly sent: Uint8Array
  reads: number
}

/** The slow reader of one life of a broker. */
export class SlowReader {
  readonly #parts: SlowReaderParts
  #held: Held[] = []
  #isPlanned = false

  constructor(parts: SlowReaderParts) {
    this.#parts = parts
  }

  hold(region: FileRegion, sent: Uint8Array): void {
    if (!(region instanceof LogRegion) || this.#parts.disks.hasRules) return
    region.retain()
    this.#held.push({ region, sent, reads: 0 })
    if (this.#held.length > REGIONS_MAX) this.#held.shift()?.region.release()
    this.#plan()
  }

  #plan(): void {
    if (this.#isPlanned || this.#held.length === 0) return
    this.#isPlanned = true
    this.#parts.later(PAUSE_US, () => {
      this.#isPlanned = false
      this.#held = this.#held.filter((held) => this.#readAgain(held))
      this.#plan()
    })
  }

  /** False once the region is released. These reads must not make a slow disk slower, or a failing one fail. */
  #readAgain(held: Held): boolean {
    const { broker, disks, mayLoseRegions, reread } = this.#parts
    const { region, sent } = held
    if (disks.hasRules || ++held.reads > READS) {
      region.release()
      return false
    }
    const bytes = new Uint8Array(region.length)
    const isRead = region.read(bytes, 0)
    // A fault may have failed the region since the last read.
    if (isRead || (disks.harm(broker) === 'none' && !mayLoseRegions))
      reread({ broker, sent, again: isRead ? bytes : undefined })
    return true
  }
}
