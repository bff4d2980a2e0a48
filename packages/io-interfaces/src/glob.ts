// Matches text against a pattern with wildcards.

/**
 * Whether all of the text matches: `*` is any text, `?` one character, and `\` makes the next one literal. A regular
 * expression with several `.*` could take minutes on one large value.
 */
export function matchesGlob(glob: string, text: string): boolean {
  let at = 0
  let position = 0
  let retry: { at: number; position: number } | undefined
  while (position < text.length) {
    const isEscape = glob[at] === '\\' && at + 1 < glob.length
    if (glob[at] === '*') {
      at += 1
      retry = { at, position }
    } else if (glob[at] === '?') {
      at += 1
      position += (text.codePointAt(position) ?? 0) > 0xffff ? 2 : 1
    } else if (glob[isEscape ? at + 1 : at] === text[position]) {
      at += isEscape ? 2 : 1
      position += 1
    } else if (retry === undefined) return false
    else {
      at = retry.at
      position = ++retry.position
    }
  }
  return /^\**$/.test(glob.slice(at))
}
