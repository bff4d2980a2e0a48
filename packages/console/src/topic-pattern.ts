// Which topics a regular expression deletes. The page and `topic delete --regex` decide with these functions.

/** Without the registry's schemas, the records of the other topics, and those of later ones, cannot be read. */
export const SCHEMAS_TOPIC = '_schemas'

/** Throws a SyntaxError. A match within a name would let `test` delete `latest-prices`. */
export function wholeName(pattern: string): RegExp {
  // Compiled alone first, so that `a)|(b` cannot undo the anchors.
  return new RegExp(`^(?:${new RegExp(pattern).source})$`)
}

/** The registry's topic goes only if a pattern, or one of its alternatives, is its name. `note` says that it stays. */
export function topicsToDelete(
  all: readonly string[],
  patterns: readonly string[],
): { names: string[]; note?: string } {
  const wholes = patterns.map(wholeName)
  const matches = all.filter((name) => wholes.some((it) => it.test(name)))
  const isNamed = patterns.some((it) => it.split(/[|()^$]/).includes(SCHEMAS_TOPIC))
  if (isNamed || !matches.includes(SCHEMAS_TOPIC)) return { names: matches }
  return {
    names: matches.filter((name) => name !== SCHEMAS_TOPIC),
    note: `${SCHEMAS_TOPIC} stays, since it holds the registry's schemas. To delete it, name it.`,
  }
}
