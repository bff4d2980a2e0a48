// Text in an editor. A browser's text field turns `\r\n` and `\r` into `\n`, so the line ends are kept beside it.

const LINE_END = /\r\n?|\n/g

/** `lineEnds` has what each `\n` of `shown` stands for. */
export interface EditedText {
  readonly shown: string
  readonly lineEnds: readonly string[]
}

export function editedTextOf(text: string): EditedText {
  return { shown: text.replace(LINE_END, '\n'), lineEnds: text.match(LINE_END) ?? [] }
}

export function exactText({ shown, lineEnds }: EditedText): string {
  let at = 0
  return shown.replaceAll('\n', () => lineEnds[at++] ?? '\n')
}

/**
 * The text after one input, which has left the caret at `caret`. Lines that are replaced by as many others keep their
 * ends. A new line ends as all lines of the `original` do, or else with `\n`.
 */
export function afterInput(
  original: EditedText,
  before: EditedText,
  shown: string,
  caret: number,
): EditedText {
  if (shown === original.shown) return original
  const [start, tail] = unchangedAround(before.shown, shown, caret)
  const first = linesIn(shown.slice(0, start))
  const removed = linesIn(before.shown.slice(start, before.shown.length - tail))
  const added = linesIn(shown.slice(start, shown.length - tail))
  if (added === removed) return { shown, lineEnds: before.lineEnds }
  const [usual = '\n', other] = new Set(original.lineEnds)
  const { lineEnds } = before
  return {
    shown,
    lineEnds: [
      ...lineEnds.slice(0, first),
      ...Array<string>(added).fill(other === undefined ? usual : '\n'),
      ...lineEnds.slice(first + removed),
    ],
  }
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
