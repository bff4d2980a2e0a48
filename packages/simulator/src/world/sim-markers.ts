// Lets faults decide which transaction markers the coordinators skip, and remembers those for the checkers.
import { type Marker, Rules } from '@actorlog/chaos/world'

/** The markers of one world. */
export class SimMarkers extends Rules<Marker, true> {
  readonly skipped: Marker[] = []

  /** A broker's door `omits`. Only coordinators of transactions ask it. */
  readonly omits = (step: object): boolean => {
    const marker = step as Marker
    if (this.fateOf(marker) === undefined) return false
    this.skipped.push(marker)
    return true
  }
}
