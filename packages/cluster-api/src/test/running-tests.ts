// The tests that are between their hooks `beforeEach` and `afterEach`. Facts belong to a test only while it runs alone.

/** Of one call of `useCluster`. A test's `name` is known only in runners that have subtests. */
export class RunningTests {
  readonly #names: (string | undefined)[] = []
  /** Tests have run side by side since the last time that none ran. */
  haveOverlapped = false

  get count(): number {
    return this.#names.length
  }

  begin(name: string | undefined): void {
    const isSubtestOf = (other: string | undefined): boolean =>
      other !== undefined && name?.startsWith(`${other} > `) === true
    if (this.count === 0) this.haveOverlapped = false
    else if (!this.#names.every(isSubtestOf)) this.haveOverlapped = true
    this.#names.push(name)
  }

  /**
   * False if the test has not begun: after a `beforeEach` that fails, runners skip the later ones, but no `afterEach`.
   */
  end(name: string | undefined): boolean {
    const at = this.#names.lastIndexOf(name)
    if (at >= 0) this.#names.splice(at, 1)
    return at >= 0
  }
}
