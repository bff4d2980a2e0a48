// Text in an editor. A browser's text field turns `\r\n` and `\r` into `\n`, so the line ends are kept beside it.

const LINE_END = /\r\n?|\n/g

/** The inputs whose removed lines are remembered. */
const REMOVALS_MAX = 100

interface Line {
  readonly text: string
  readonly end: string
}

/** `lineEnds` has what each `\n` of `shown` stands for. */
export interface EditedText {
  readonly shown: string
  readonly lineEnds: readonly string[]
  /** The lines that inputs have removed, the latest input first. Undo or paste may bring them back. */
  readonly removals: readonly (readonly Line[])[]
}

export function editedTextOf(text: string): EditedText {
  return { shown: text.replace(LINE_END, '\n'), lineEnds: text.match(LINE_END) ?? [], removals: [] }
}

export function exactText({ shown, lineEnds }: EditedText): string {
  let at = 0
  return shown.replaceAll('\n', () => lineEnds[at++] ?? '\n')
}

/**
 * The text after one input, which has left the caret at `caret`. A line that the editor has held before keeps its end,
 * and so do lines that are replaced by as many others. A new line ends as all lines of the `original` do, or else with
 * `\n`.
 */
export function afterInput(
  original: EditedText,
  before: EditedText,
  shown: string,
  caret: number,
): EditedText {
  const [start, tail] = unchangedAround(before.shown, shown, caret)
  const first = linesIn(shown.slice(0, start))
  const removedCount = linesIn(before.shown.slice(start, before.shown.length - tail))
  const addedCount = linesIn(shown.slice(start, shown.length - tail))
  const removed = removedCount === 0 ? [] : linesOf(before).slice(first, first + removedCount)
  const removals =
    removedCount === 0 ? before.removals : [removed, ...before.removals].slice(0, REMOVALS_MAX)
  if (shown === original.shown) return { ...original, removals }
  const added = addedCount === 0 ? [] : shown.split('\n').slice(first, first + addedCount)
  const lineEnds = [
    ...before.lineEnds.slice(0, first),
    ...endsOf(added, removed, before.removals, original),
    ...before.lineEnds.slice(first + removedCount),
  ]
  return { shown, lineEnds, removals }
}

/** The ends of the lines that take the place of `removed`. */
function endsOf(
  added: readonly string[],
  removed: readonly Line[],
  removals: EditedText['removals'],
  original: EditedText,
): string[] {
  if (added.length === 0) return []
  const replaced = added.length === removed.length ? removed : []
  const isKept = (at: number): boolean => replaced[at]?.text === added[at]
  const known = [
    removed.filter((_, at) => !replaced[at] || !isKept(at)),
    ...removals,
    linesOf(original),
  ]
  // Reversed, so that `pop` gives equal lines their ends in order.
  const byText = Map.groupBy(known.flat().toReversed(), ({ text }) => text)
  const [only = '\n', other] = new Set(original.lineEnds)
  const usual = other === undefined ? only : '\n'
  return added.map((text, at) => {
    const same = isKept(at) ? undefined : byText.get(text)?.pop()
    return (same ?? replaced[at])?.end ?? usual
  })
}

/** Those that have an end. */
function linesOf({ shown, lineEnds }: EditedText): Line[] {
  const texts = shown.split('\n')
  return lineEnds.map((end, at) => ({ text: texts[at] ?? '', end }))
}

/** The lengths of the common start and end. The caret tells which of several line ends in a row has come or gone. */
function unchangedAround(before: string, after: string, caret: number): [number, number] {
  const most = Math.min(before.length, after.length)
  let [start, tail] = [0, 0]
  const extendTail = (max: number): void => {
    while (tail < max && before.at(-1 - tail) === after.at(-1 - tail)) tail++
  }
  extendTail(Math.min(most, after.length - caret))
  while (start < most - tail && before[start] === after[start]) start++
  extendTail(most - start)
  return [start, tail]
}

function linesIn(text: string): number {
  return text.split('\n').length - 1
}
