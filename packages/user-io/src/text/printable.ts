// Keeps text from clients and files from acting on a terminal: a group id may contain any character.
import { escaped, withEscapes } from '@actorlog/console/escapes'

export { isPowerShell, shellExport, shellWord } from '@actorlog/io-node/shell-word'

/** The control characters, line separators and marks that reorder text, which `JSON.stringify` leaves as they are. */
const UNSAFE_IN_JSON = /[\u007f-\u009f\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g

/** The text on one line, with control characters written as escapes: `\n`, `\u001b`. */
export function printable(text: string): string {
  return withEscapes(text)
}

/** The same for text whose own line ends are meant. */
export function printableLines(text: string): string {
  return text.split('\n').map(printable).join('\n')
}

/** JSON with the same value, and without control characters. */
export function printableJson(json: string): string {
  return json.replace(UNSAFE_IN_JSON, escaped)
}
