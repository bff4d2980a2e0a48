// Translates the offsets of one partition into those that its saved records will have.

/** The offsets of the saved records, as runs without gaps. */
export class SavedOffsets {
  count = 0
  readonly #runs: { readonly from: number; to: number; readonly countBefore: number }[] = []

  /** In ascending order. */
  add(offset: number): void {
    const last = this.#runs.at(-1)
    if (last?.to === offset) last.to += 1
    else this.#runs.push({ from: offset, to: offset + 1, countBefore: this.count })
    this.count += 1
  }

  /** The number of saved records before `offset`. */
  countBefore(offset: number): number {
    let [low, high] = [0, this.#runs.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#runs[middle]?.to ?? 0) <= offset) low = middle + 1
      else high = middle
    }
    const run = this.#runs[low]
    return run === undefined ? this.count : run.countBefore + Math.max(0, offset - run.from)
  }
}
