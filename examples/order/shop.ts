// Stands in for the services of a shop. Like a real one, it does the work of each idempotency key once.
export interface Cart {
  readonly id: string
  /** How long the customer can still cancel after the review. */
  readonly regretMs: number
}

const done = new Map<string, string>()

function call(action: string) {
  return async (cart: Cart, key: string, signal?: AbortSignal): Promise<string> => {
    signal?.throwIfAborted()
    done.set(key, action)
    return `${action} ${cart.id}`
  }
}

export const shop = {
  reserve: call('reserved'),
  charge: call('charged'),
  ship: call('shipped'),
  release: call('released'),
  refund: call('refunded'),
  history: () => [...done.values()],
  reset: () => done.clear(),
}
