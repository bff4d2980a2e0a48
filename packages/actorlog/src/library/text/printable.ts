// Keeps text from clients and files from acting on a terminal: a group id may contain any character.

export { isPowerShell, shellExport, shellWord } from '@actorlog/live-chaos/chaos-run/shell-word'

/** Control characters, line separators, and the marks that reorder text. */
const UNSAFE = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu
/** Those of them that `JSON.stringify` leaves as they are. */
const UNSAFE_IN_JSON = /[\u007f-\u009f\u2028\u2029\u202a-\u202e\u2066-\u2069]/g
const NAMED: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/** The text on one line, with control characters written as escapes: `\n`, `\u001b`. */
export function printable(text: string): string {
  return text.replace(UNSAFE, escaped)
}

/** The same for text whose own line ends are meant. */
export function printableLines(text: string): string {
  return text.split('\n').map(printable).join('\n')
}

/** JSON with the same value, and without control characters. */
export function printableJson(json: string): string {
  return json.replace(UNSAFE_IN_JSON, escaped)
}

function escaped(character: string): string {
  return NAMED[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}
