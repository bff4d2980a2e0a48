// The work that every side of `actor-api` does. piscina imports this file, so it imports nothing.

/** One job: it computes, or takes some data. */
export interface Job {
  readonly spin?: number
  readonly data?: { readonly length: number }
  readonly echo?: boolean
}

export interface Order {
  readonly id: number
  readonly item: string
  readonly quantity: number
}

let total = 0

export function add(by: number): number {
  total += by
  return total
}

export function order({ id, quantity }: Order): { readonly id: number; readonly total: number } {
  return { id, total: add(quantity) }
}

/** Returns the data, its length, or a sum. */
export function run({ spin = 0, data, echo = false }: Job): Job['data'] | number {
  let sum = 0
  for (let i = 0; i < spin; i++) sum = (Math.imul(sum, 31) + i) | 0
  return echo ? data : (data?.length ?? sum)
}
