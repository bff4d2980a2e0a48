// The values in the file of a feed: one on each line, or JSON that is spread over lines.

import type { Warn } from '@actorlog/user-io'
import { jsonItems, jsonValues } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'

/** `text` has `\n` as its line end; `path` is for messages. */
export function feedValues(text: string, path: string, warn: Warn): readonly string[] {
  const lines = text.split('\n')
  const values = lines.filter((line) => line.trim() !== '')
  const [first] = values
  if (first === undefined) throw usageError(`${path} is empty: a feed needs at least one value`)
  const spread = isJson(first) ? undefined : spreadValues(text)
  if (spread !== undefined) return spread
  const odd = lines.findIndex((line) => line.trim() !== '' && !isJson(line))
  if (odd >= 0 && values.some((line) => /^\s*\{\s*["']/.test(line)))
    warn(`${path}: line ${odd + 1} is not JSON; it is fed as it is`)
  else if (values.length === 1 && /^\s*\[\s*\{/.test(first))
    warn(
      `${path} has one line, so its list is fed as one value; put each value on a line of its own`,
    )
  else if (/\.[ct]sv$/i.test(path)) warn(`${path}: each line is fed as it is, a header too`)
  return values
}

/** The objects of a formatted file, or the items of its one list. They are cut from the text, to keep their digits. */
function spreadValues(text: string): readonly string[] | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined
  const values = /^\[.*\]$/s.test(text.trim()) ? jsonItems(text) : jsonValues(text)
  const isWhole =
    values.length > 0 && values.every((each) => /^(\[|\{\s*")/.test(each) && isJson(each))
  return isWhole ? values : undefined
}

function isJson(template: string): boolean {
  try {
    JSON.parse(template.replace(/\{\{\s*\w+\s*\}\}/g, '1'))
    return true
  } catch {
    return false
  }
}
