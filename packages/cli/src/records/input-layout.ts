// Where the records and keys of `produce` end: from -D and -K, or from a format of `%k` and `%v`.

import { usageError } from '../command-error.ts'
import { unescaped } from './escapes.ts'
import type { InputOptions } from './input-records.ts'

/** The options as they were typed. */
export interface LayoutFlags {
  readonly format?: string | undefined
  readonly delimiter?: string | undefined
  readonly keySeparator?: string | undefined
}

/** The delimiter and the key separator. */
export function inputLayout(flags: LayoutFlags): Pick<InputOptions, 'delimiter' | 'keySeparator'> {
  const { format } = flags
  if (format === undefined) {
    return {
      delimiter: bytesOf(flags.delimiter, '-D'),
      keySeparator: bytesOf(flags.keySeparator, '-K'),
    }
  }
  const [, keySeparator, delimiter] = /^(?:%k(.+?))?%[vs](.+)$/s.exec(format) ?? []
  // Taken for a delimiter, `%h` or `{hex}` would make one record of the whole input.
  const isUnknown = (text = ''): boolean => /%[a-zA-Z]|^\{\w+\}/.test(text)
  if (delimiter === undefined || isUnknown(delimiter) || isUnknown(keySeparator)) {
    throw usageError(
      `invalid input format '${format}': only %k and %v are read, each followed by text`,
      "actorlog produce orders -f '%k %v\\n'",
      'actorlog produce orders --ndjson    for headers, timestamps and binary data',
    )
  }
  return { delimiter: bytesOf(delimiter, '-f'), keySeparator: bytesOf(keySeparator, '-f') }
}

/** An empty delimiter would match endlessly. */
function bytesOf(typed: string | undefined, option: string): Buffer | undefined {
  if (typed === '') throw usageError(`${option} must not be empty`)
  return typed === undefined ? undefined : unescaped(typed)
}
