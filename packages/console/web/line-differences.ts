// The lines that two texts share, and those that only one has.

/** Above this many pairs of lines, all between the first and the last change counts as replaced. */
const PAIRS_MAX = 4_000_000

export type Line = readonly [sign: ' ' | '-' | '+', text: string]

export function lineDifferences(before: string, after: string): Line[] {
  const [a, b] = [before.trimEnd().split('\n'), after.trimEnd().split('\n')]
  const [head, tail]: [Line[], Line[]] = [[], []]
  while (head.length < a.length && a[head.length] === b[head.length])
    head.push([' ', a[head.length] ?? ''])
  for (const lines of [a, b]) lines.splice(0, head.length)
  for (; a.length > 0 && a.at(-1) === b.at(-1); b.pop()) tail.push([' ', a.pop() ?? ''])
  // The length of the longest common subsequence from each pair of lines on.
  const isSmall = a.length * b.length <= PAIRS_MAX
  const common = new Uint16Array(isSmall ? a.length * b.length : 0)
  const from = (i: number, j: number): number =>
    j < b.length ? (common[i * b.length + j] ?? 0) : 0
  for (let i = a.length - 1; isSmall && i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--)
      common[i * b.length + j] =
        a[i] === b[j] ? from(i + 1, j + 1) + 1 : Math.max(from(i + 1, j), from(i, j + 1))
  }
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if (a[i] === b[j]) {
      head.push([' ', a[i++] ?? ''])
      j += 1
    } else if (i < a.length && from(i + 1, j) >= from(i, j + 1)) head.push(['-', a[i++] ?? ''])
    else head.push(['+', b[j++] ?? ''])
  }
  return head.concat(tail.reverse())
}
