// When things arrive in virtual time. What a fault delays arrives as soon as that fault is healed, in the order in
// which it was sent, and so does whatever has waited behind it.

/** Virtual time, in whole µs. */
export interface ArrivalTime {
  nowUs(): number
  plan(afterUs: number, run: () => void): () => void
}

/** A route on which nothing overtakes. */
export class OrderedRoute {
  lastUs = 0
  /** How many of its arrivals a healing may bring forward. */
  movable = 0
  /** The last arrival ahead of those. */
  fixedUs = 0
}

/** Something on its way. */
export interface Trip {
  /** Left out if it may overtake. */
  readonly route?: OrderedRoute | undefined
  /** When it would arrive without its fault. */
  readonly usualUs: number
  readonly atUs: number
  readonly fault: number | undefined
}

/** The arrivals of one simulation. */
export class Arrivals {
  readonly #time: ArrivalTime
  readonly #movable = new Map<Trip, { readonly arrive: () => void; cancel: () => void }>()
  readonly #unhealed = new Set<number>()
  #faults = 0

  constructor(time: ArrivalTime) {
    this.#time = time
  }

  /** Returns the number of a new fault. */
  addFault(): number {
    this.#unhealed.add(++this.#faults)
    return this.#faults
  }

  /** Returns the time for which the arrival is planned. */
  plan(trip: Trip, run: () => void): number {
    const { route, fault } = trip
    const atUs = Math.max(this.#dueUs(trip), route?.lastUs ?? 0)
    if (fault === undefined && !route?.movable) {
      this.#planAt(atUs, route, run)
      return atUs
    }
    if (route !== undefined && route.movable++ === 0) route.fixedUs = route.lastUs
    const arrive = (): void => {
      this.#movable.delete(trip)
      if (route !== undefined) route.movable--
      run()
    }
    this.#movable.set(trip, { arrive, cancel: this.#planAt(atUs, route, arrive) })
    return atUs
  }

  heal(fault: number): void {
    this.#unhealed.delete(fault)
    const trips = [...this.#movable.keys()]
    if (!trips.some((trip) => trip.fault === fault)) return
    for (const { route } of trips) if (route !== undefined) route.lastUs = route.fixedUs
    for (const [trip, planned] of this.#movable) {
      planned.cancel()
      const atUs = Math.max(this.#dueUs(trip), trip.route?.lastUs ?? 0)
      planned.cancel = this.#planAt(atUs, trip.route, planned.arrive)
    }
  }

  #dueUs({ fault, usualUs, atUs }: Trip): number {
    const isHealed = fault !== undefined && !this.#unhealed.has(fault)
    return Math.max(this.#time.nowUs(), isHealed ? usualUs : atUs)
  }

  #planAt(atUs: number, route: OrderedRoute | undefined, run: () => void): () => void {
    if (route !== undefined) route.lastUs = atUs
    return this.#time.plan(atUs - this.#time.nowUs(), run)
  }
}
