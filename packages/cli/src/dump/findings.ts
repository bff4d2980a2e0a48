// The problems found in dumped files. Like Kafka's tool, in the same words, it collects them and reports them on
// stderr at the end. Offset gaps are reported too, although compaction causes them in healthy logs.

import { resolve } from 'node:path'

/** Values that can disagree, and Kafka's wording for it. */
const COMPARED = {
  position: { head: 'Mismatches in :', one: '  Index offset: ', other: ', log offset: ' },
  timestamp: {
    head: 'Found timestamp mismatch in :',
    one: '  Index timestamp: ',
    other: ', log timestamp: ',
  },
  order: {
    head: 'Found out of order timestamp in :',
    one: '  Index timestamp: ',
    other: ', Previously indexed timestamp: ',
  },
  missing: {
    head: 'The following indexed offsets are not found in :',
    one: 'Indexed offset: ',
    other: ', found log offset: ',
  },
  gap: { head: 'Non-consecutive offsets in ', one: '  ', other: ' is followed by ' },
} as const

/** A kind of disagreement. */
export type Comparison = keyof typeof COMPARED

/** The most pairs kept per kind and file: a compacted log has a gap for almost every record. */
const PAIRS_MAX = 10_000

interface Pairs {
  readonly kept: (readonly [one: number, other: number])[]
  count: number
}

/** All findings of one run. */
export class Findings {
  /** The number of findings that mean damage. */
  count = 0
  readonly #compared = new Map<Comparison, Map<string, Pairs>>()
  readonly #tell: (file: string, text: string) => void
  readonly #onlyDamage: boolean

  /** `tell` is called with damage as it is found; comparisons are reported at the end. */
  constructor(tell: (file: string, text: string) => void, onlyDamage: boolean) {
    this.#tell = tell
    this.#onlyDamage = onlyDamage
  }

  damage(file: string, text: string): void {
    this.count += 1
    this.#tell(file, text)
  }

  /** `isHarmless`: Kafka's tool reports this for healthy files too. */
  differs(
    kind: Comparison,
    file: string,
    pair: readonly [number, number],
    isHarmless: boolean,
  ): void {
    if (isHarmless && this.#onlyDamage) return
    if (!isHarmless) this.count += 1
    const files = this.#compared.get(kind) ?? new Map<string, Pairs>()
    this.#compared.set(kind, files)
    const pairs = files.get(file) ?? { kept: [], count: 0 }
    files.set(file, pairs)
    pairs.count += 1
    if (pairs.count <= PAIRS_MAX) pairs.kept.push(pair)
  }

  /** Reports the comparisons one by one, like damage. */
  tellCompared(): void {
    for (const [kind, files] of this.#compared) {
      const { one, other } = COMPARED[kind]
      for (const [file, { kept }] of files) {
        for (const [first, second] of kept) {
          this.#tell(file, `${one.trim()} ${first}${other}${second}`)
        }
      }
    }
  }

  /** The final report of Kafka's tool. */
  report(): string {
    const lines: string[] = []
    for (const kind of Object.keys(COMPARED) as Comparison[]) {
      const { head, one, other } = COMPARED[kind]
      for (const [file, { kept, count }] of this.#compared.get(kind) ?? []) {
        lines.push(`${head}${resolve(file)}`)
        const pairs = kind === 'position' ? kept.toReversed() : kept
        for (const [first, second] of pairs) lines.push(`${one}${first}${other}${second}`)
        if (count > kept.length) lines.push(`  and ${count - kept.length} more`)
      }
    }
    return lines.length === 0 ? '' : `${lines.join('\n')}\n`
  }
}
