// Finds the comments of the formats that commands read, so that their bytes need not be UTF-8. Every sign that begins
// or ends a comment is ASCII, which makes the encoding of the rest irrelevant.

/** Removes the comments of a text, and keeps its line ends. */
export type WithoutComments = (text: string) => string

/** A comment, or an entry with the lines that its backslashes continue. */
const PROPERTIES_LINE = /^[ \t\f]*[#!].*|^((?:\\[\s\S]?|[^\\\n])+)/gm
const QUOTED = ['"', "'", '`'].map(
  (it) => String.raw`${it}[^${it}\\]*(?:\\[\s\S][^${it}\\]*)*${it}?`,
)
const QUOTED_OR_SLASHES = new RegExp(
  String.raw`(${QUOTED.join('|')})|//.*|/\*[\s\S]*?(?:\*/|$)`,
  'g',
)
const PEM_BLOCK_OR_LINE = /(^-----BEGIN [\s\S]*?(?:^-----END |$(?![\s\S])))|.+/gm

/** For Java's properties. */
export const withoutHashComments: WithoutComments = (text) =>
  keepingFirstGroup(text, PROPERTIES_LINE)

/** For `//` and `/*` outside quotes, as in Protobuf, JAAS, JavaScript, and JSON with comments. */
export const withoutSlashComments: WithoutComments = (text) =>
  keepingFirstGroup(text, QUOTED_OR_SLASHES)

/** In PEM, everything outside the blocks is a comment. A file without a block is no PEM. */
export const withoutPemComments: WithoutComments = (text) =>
  text.includes('-----BEGIN ') ? keepingFirstGroup(text, PEM_BLOCK_OR_LINE) : text

function keepingFirstGroup(text: string, pattern: RegExp): string {
  return text.replace(pattern, (match, kept?: string) => kept ?? match.replace(/.+/g, ''))
}
