// A properties file has no quotes, and no comments after a value: Java and librdkafka keep both as a part of it.

import type { Warn } from '../warn.ts'

/** The value is not shown, as it may be a password. */
export function warnOfLiteral(path: string, name: string, value: string, warn: Warn): void {
  const subject = `${path}: the value of ${name.slice(0, 100)} includes`
  if (/\s#/.test(value)) warn(`${subject} the # and what follows; a comment needs its own line`)
  else if (/^(["']).*\1$/s.test(value.trim())) warn(`${subject} its quotes; write it without them`)
}
