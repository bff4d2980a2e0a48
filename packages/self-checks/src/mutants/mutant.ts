// A planted bug: production code with one mistake in it. Files on disk never change; the text is replaced when a
// separate thread loads them.

/** How hard it is to find: by any kill, by two faults or a certain workload, or only by a rare chain of them. */
export type MutantClass = 'easy' | 'medium' | 'hard' | 'canary' | 'harmless'

/** One replacement in one source file. Any run of white space matches any other. */
export interface Edit {
  /** Package and file: `storage/log` is `log.ts` of the package `storage`. */
  readonly in: string
  readonly find: string
  readonly put: string
  /** The offset of `find` in the file, for a text that occurs more than once. */
  readonly at?: number
}

/** One bug, or one harmless change. */
export interface Mutant {
  readonly id: string
  readonly class: MutantClass
  /** What the code does wrong, in half a sentence. */
  readonly summary: string
  /** The issue in which it was a real bug. */
  readonly origin?: string
  /** The workloads to search with, if the default search lacks the one that finds it. */
  readonly workloads?: readonly string[]
  readonly edits: readonly Edit[]
}

/** Whether `url` is the file of the edit. */
export function isIn(edit: Edit, url: string): boolean {
  const cut = edit.in.indexOf('/')
  const [room, file] = [edit.in.slice(0, cut), edit.in.slice(cut + 1)]
  return url.endsWith(`/${room}/src/${file}.ts`)
}

/** Applies the edits. Throws unless each text occurs exactly once, since the code must have changed. */
export function edited(source: string, edits: readonly Edit[]): string {
  let text = source
  for (const edit of edits) {
    const found = [...text.matchAll(patternOf(edit.find))].filter(
      ({ index }) => edit.at === undefined || index === edit.at,
    )
    const [first] = found
    if (first === undefined || found.length > 1)
      throw new Error(`${edit.in}.ts has ${found.length} times, not once: ${edit.find}`)
    text = text.slice(0, first.index) + edit.put + text.slice(first.index + first[0].length)
  }
  return text
}

function patternOf(find: string): RegExp {
  const words = find.trim().split(/\s+/)
  return new RegExp(
    words.map((word) => word.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('\\s+'),
    'g',
  )
}
