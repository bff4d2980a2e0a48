// Wall clocks that are wrong, and timers that fire late. Monotonic time is never changed.
import type { Removal } from '@actorlog/chaos/world'
import type { Clock } from '@actorlog/io-interfaces'
import type { Kernel } from '../world/kernel.ts'
import type { ClockPart } from '../world/parts.ts'

type Shift = (timestamp: number, nowMs: number) => number

/** Creates clocks that are right until a fault shifts them. */
export function openClocks(kernel: Kernel): ClockPart {
  return new Clocks(kernel)
}

class Clocks implements ClockPart {
  readonly #kernel: Kernel
  readonly #shifts = new Map<string, readonly { readonly shift: Shift }[]>()
  readonly #delays = new Map<string, readonly { readonly msMax: number }[]>()

  constructor(kernel: Kernel) {
    this.#kernel = kernel
  }

  bend(party: string, shift: Shift): Removal {
    return addTo(this.#shifts, party, { shift })
  }

  delayTimers(party: string, msMax: number): Removal {
    return addTo(this.#delays, party, { msMax })
  }

  door(party: string, clock: Clock): Clock {
    return {
      now: () => clock.now(),
      timestamp: () => {
        let timestamp = clock.timestamp()
        const shifts = this.#shifts.get(party)
        if (shifts === undefined) return timestamp
        const nowMs = this.#kernel.nowUs / 1000
        for (const { shift } of shifts) timestamp = shift(timestamp, nowMs)
        // Wall clocks have a resolution of 1 ms, and never show a time before 1970.
        return Math.max(0, Math.trunc(timestamp))
      },
    }
  }

  lateness(party: string): number {
    let latestUs = 0
    for (const { msMax } of this.#delays.get(party) ?? []) {
      latestUs += this.#kernel.random(`timers/${party}`).below(Math.ceil(msMax * 1000) + 1)
    }
    return latestUs / 1000
  }
}

function addTo<Entry>(lists: Map<string, readonly Entry[]>, party: string, entry: Entry): Removal {
  lists.set(party, [...(lists.get(party) ?? []), entry])
  return () => {
    const rest = (lists.get(party) ?? []).filter((each) => each !== entry)
    if (rest.length === 0) lists.delete(party)
    else lists.set(party, rest)
  }
}
