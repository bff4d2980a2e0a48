// Java's .properties format, as used by Kafka: `name=value`, comments after `#` or `!`, a backslash continues a line or
// escapes a character.

import { escapeKey, escapeValue } from 'properties-file/escape'
import { Properties } from 'properties-file/parser'
import { unescapeContent } from 'properties-file/unescape'

/** Makes the error for text that Java refuses too. */
type Fault = (what: string) => Error

/** Names and values in file order; the last value of a duplicate name counts. */
export function parseProperties(source: string, fault?: Fault): Map<string, string> {
  return new Map(propertyEntries(source, fault))
}

/** Names and values in file order, duplicates included. */
export function propertyEntries(source: string, fault?: Fault): [name: string, value: string][] {
  const parsed = unquoted(() => new Properties(source), fault)
  return parsed.getProperties().map(({ key, value }) => [key, value])
}

/** A value as Java reads it after it was written into a properties file as it is. */
export function unescapeValue(written: string, fault?: Fault): string {
  const joined = written.replace(/\\(?:\r?\n[ \t\f]*|(.))/gs, (all, other) => (other ? all : ''))
  return unquoted(() => unescapeContent(joined), fault)
}

/** Formats names and values such that Java reads back the same. */
export function formatProperties(properties: Iterable<readonly [string, string]>): string {
  return Array.from(properties, ([name, it]) => `${escapeKey(name)}=${escapeValue(it)}\n`).join('')
}

/** The library's only error quotes the text, which may be a password. */
function unquoted<T>(read: () => T, fault: Fault = SyntaxError): T {
  try {
    return read()
  } catch {
    throw fault('a \\u is not followed by four hexadecimal digits; write a backslash twice')
  }
}
