// Subscriptions by regular expression. The syntax is RE2's, as in Apache Kafka, and matching takes linear time, so a
// client's pattern cannot stall the broker. The library is large and loaded with the first pattern.
import { createRequire } from 'node:module'
import type { RE2JS } from 're2js'

/** Instructions of a compiled pattern; the time to match a name grows with them. */
const PROGRAM_SIZE_MAX = 50_000

let library: typeof import('re2js') | undefined

/** Finds the topics whose whole name matches a pattern. */
export class TopicMatcher {
  readonly #pattern: RE2JS
  /** The result for each topic of the last search. */
  #known = new Map<string, boolean>()

  constructor(pattern: RE2JS) {
    this.#pattern = pattern
  }

  /** The matching names, sorted. */
  among(names: Iterable<string>): string[] {
    const known = new Map<string, boolean>()
    for (const name of names) known.set(name, this.#known.get(name) ?? this.#pattern.matches(name))
    this.#known = known
    return [...known.keys()].filter((name) => known.get(name)).sort()
  }
}

/** The matcher of a pattern, or why the pattern is invalid. */
export function topicMatcher(text: string): TopicMatcher | string {
  library ??= createRequire(import.meta.url)('re2js') as typeof import('re2js')
  try {
    const pattern = library.RE2JS.compile(text)
    return pattern.programSize() > PROGRAM_SIZE_MAX
      ? 'expression too large'
      : new TopicMatcher(pattern)
  } catch (error) {
    if (error instanceof library.RE2JSSyntaxException) return error.getDescription()
    // The parser is recursive.
    if (error instanceof library.RE2JSException || error instanceof RangeError) return error.message
    throw error
  }
}
