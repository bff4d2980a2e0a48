const applied = new Map<string, string>()

/** Stands in for the services that the workflows call. It applies each idempotency key once. */
export const services = {
  /** The number of calls, with the repeated ones. */
  calls: 0,
  /** The next call with this text fails. */
  failOnce: '',
  async call(what: string, key: string): Promise<void> {
    this.calls++
    if (what !== this.failOnce) return void applied.set(key, what)
    this.failOnce = ''
    throw new Error('the connection was reset')
  },
  history: (): string[] => [...applied.values()],
  reset(): void {
    applied.clear()
    this.calls = 0
  },
}
