// What the simulated clients know from their own requests and responses.

export type Fields = Readonly<Record<string, unknown>>

/** The wall-clock times between which something has happened. */
export interface Period {
  readonly from: number
  readonly to: number
}

/** One thing that has happened, with the field names of the history. Each record has its own entry, with `offset`. */
export interface Entry extends Period {
  readonly fields: Fields
  /** The history may leave it out, as it does with an error that clients retry. */
  readonly isOptional: boolean
  /** Values that the history may have instead, where a broker cannot know the true value. */
  readonly unknown: Fields
}

export class Account {
  readonly entries: Entry[] = []
  readonly clients: Set<string> = new Set()

  must({ from, to }: Period, fields: Fields, unknown: Fields = {}): void {
    this.entries.push({ from, to, fields, unknown, isOptional: false })
  }

  may({ from, to }: Period, fields: Fields, unknown: Fields = {}): void {
    this.entries.push({ from, to, fields, unknown, isOptional: true })
  }
}

/** Both ends are included. */
export function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, at) => first + at)
}

/** Such as `orders-0 orders-1`. */
export function assignmentText(
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): string {
  return topics
    .flatMap(({ topic, partitions }) => partitions.map((it) => `${topic}-${it}`))
    .sort()
    .join(' ')
}
