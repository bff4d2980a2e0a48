// The last lines that a process has written, for the report of its failure.

import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { stripVTControlCharacters } from 'node:util'

const CHARACTERS_MAX = 8_192
const LINES_MAX = 20
const LINE_CHARACTERS_MAX = 240
/** A descendant that left the group may keep the pipes open. */
const DRAIN_MS = 500

/** Reads a child's stdout and stderr. The returned function, called after its exit, gives the last lines. */
export function outputTail(
  child: ChildProcess,
  copy: ((text: string) => void) | undefined,
): () => Promise<readonly string[]> {
  let tail = ''
  const streams = [child.stdout, child.stderr].flatMap((stream) => stream ?? [])
  for (const stream of streams) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      tail = (tail + text).slice(-CHARACTERS_MAX)
      copy?.(text)
    })
  }
  return async () => {
    const signal = AbortSignal.timeout(DRAIN_MS)
    const open = streams.filter(({ closed }) => !closed)
    await Promise.allSettled(open.map((stream) => once(stream, 'close', { signal })))
    for (const stream of streams) stream.destroy()
    return stripVTControlCharacters(tail)
      .split(/\r?\n/)
      .filter((line) => line.trim() !== '')
      .slice(-LINES_MAX)
      .map((line) => line.replaceAll('\t', '  ').slice(0, LINE_CHARACTERS_MAX))
  }
}

/** Passes on each line of a child's stdout and stderr, or the beginning of a long one. */
export function readLines(child: ChildProcess, take: (line: string) => void): void {
  for (const stream of [child.stdout, child.stderr].flatMap((each) => each ?? [])) {
    let rest = ''
    const read = (text: string): void => {
      const lines = (rest + text).split(/\r?\n/)
      rest = (lines.pop() ?? '').slice(0, CHARACTERS_MAX)
      for (const line of lines) take(stripVTControlCharacters(line.slice(0, CHARACTERS_MAX)))
    }
    stream.setEncoding('utf8').on('data', read)
    // A socket counts as closed before it says so, and one that is destroyed has no end.
    for (const event of ['end', 'close']) stream.on(event, () => rest !== '' && read('\n'))
  }
}
