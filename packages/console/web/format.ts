// Text for numbers, times, links and shell commands.

import type { Offset, RecordAddress } from '@actorlog/console'
import { count } from '../src/printed-values.ts'
import { ApiError } from './api.ts'

export { count, duration, size, time } from '../src/printed-values.ts'

/** A number that may be only an upper bound. */
export function atMost(value: Offset | undefined | null, isUpperBound = false): string {
  return `${isUpperBound ? '≤ ' : ''}${count(value)}`
}

export function plural(amount: number | null, noun: string): string {
  return `${count(amount)} ${noun}${amount === 1 ? '' : 's'}`
}

export function link(page: string, name?: string): string {
  return name === undefined ? `#/${page}` : `#/${page}/${encodeURIComponent(name)}`
}

export function recordLink({ topic, partition, offset }: RecordAddress): string {
  return `${link('records', topic)}?record=${partition}:${offset}`
}

/** An address holds no empty text, so a processor's empty key is written in hex. */
export function keyWord(key: string): string {
  return key === '' ? '0x' : key
}

export function shellWord(word: string): string {
  // A terminal would act on a control character that is pasted into it.
  if (/[^\P{Cc}\n]/u.test(word)) {
    const hex = (it: string): string =>
      [...new TextEncoder().encode(it)]
        .map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`)
        .join('')
    return `$'${word.replace(/[\p{Cc}'\\]/gu, hex)}'`
  }
  return /^[\w.,:/@%+-][\w.,:/@%+=-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/** A command line. A name that looks like a flag goes behind `--`. */
export function commandLine(
  verb: string,
  names: readonly string[],
  flags: readonly string[],
): string {
  const isFlagLike = names.some((name) => name.startsWith('-'))
  const words = isFlagLike ? [...flags, '--', ...names] : [...names, ...flags]
  return ['actorlog', verb, ...words.map(shellWord)].join(' ')
}

/** Lines of `name=value`. A value keeps its spaces, and a line without `=` has an empty one. */
export function headersOf(text: string): [string, string][] {
  const lines = text.split('\n').filter((line) => line.trim() !== '')
  return lines.map((line) => {
    const [name = '', ...value] = line.split('=')
    return [name.trim(), value.join('=')]
  })
}

/** Lines of `name=value`, without the spaces around either. */
export function pairsOf(text: string): [string, string][] {
  return headersOf(text).map(([name, value]) => [name, value.trim()])
}

/** Throws for a line that is no header, such as one of a formatted JSON document. */
export function expectHeaders(text: string): void {
  const at = text
    .split('\n')
    .findIndex((line) => line.trim() !== '' && !/^\s*[^=\s][^=]*=/.test(line))
  if (at >= 0)
    throw new ApiError(
      400,
      `Line ${at + 1} of the headers is not name=value.`,
      'a header has one line, also if it is JSON',
    )
}

export function download(name: string, content: BlobPart): void {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }))
  Object.assign(document.createElement('a'), { href, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(href), 10_000)
}
