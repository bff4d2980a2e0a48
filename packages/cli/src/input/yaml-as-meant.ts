// Two things that people write in YAML's braces, where YAML reads them otherwise: a placeholder, whose own braces would
// be a syntax error, and a list with commas, whose items would become keys.

import { NEWEST_BROKER_KEYS, NEWEST_TOPIC_KEYS } from '@actorlog/config'
import { usageError } from '@actorlog/user-io'
import { withoutJsonComments } from '@actorlog/user-io/input'
import { CST, type Document, isPair, isScalar, Lexer, type Pair, type Scalar, visit } from 'yaml'

const PLACEHOLDER = /\$\{\w+(?:[:?+-](?:[^{}\n"']|\{[^{}\n"']{0,200}\}){0,1000})?\}/g
const PASTED = [
  [/^```/m, 'the ``` of a Markdown block; remove that line'],
  [/^[ -]*([\w.]+:)?\u00a0/m, 'a no-break space; write an ordinary one'],
] as const
const SIGNS = '{}[],'
/** Code points that Unicode reserves for a program's own use. */
const MASKS = '\ufdd0\ufdd1\ufdd2\ufdd3\ufdd4'

/** Hides the punctuation of placeholders from the parser. `fillValues` puts it back. */
export function withMaskedPlaceholders(text: string): string {
  return text.replace(PLACEHOLDER, (it) => translated(it, SIGNS, MASKS))
}

/** The tokens other than comments, for `readTextFile`. The text may also be JSON with comments. */
export function withoutYamlComments(text: string): string {
  const tokens = [...new Lexer().lex(withoutJsonComments(text))]
  // The lexer announces the text of a scalar, which may begin with # too.
  return tokens.filter((it, at) => !it.startsWith('#') || tokens[at - 1] === CST.SCALAR).join('')
}

/** Refuses what comes with text from a web page or a chat. The parser's own error would not name it. */
export function refusePasted(path: string, text: string): void {
  for (const [pattern, what] of PASTED) {
    const at = text.search(pattern)
    if (at >= 0)
      throw usageError(`${path}: line ${text.slice(0, at).split('\n').length} has ${what}`)
  }
}

/** A text of the document, and the keys that lead to it. */
export interface WrittenValue {
  readonly text: string
  readonly keys: readonly string[]
  readonly offset: number
  readonly isInList: boolean
}

/** Replaces each text by what `fill` returns for it. A number or boolean that results counts as if it stood there. */
export function fillValues(document: Document, fill: (value: WrittenValue) => string): void {
  visit(document, {
    Scalar(role, node, path) {
      if (typeof node.value !== 'string') return
      const text = translated(node.value, MASKS, SIGNS)
      const keys = path.filter(isPair).map(({ key }) => String(key))
      const place = { keys, offset: node.range?.[0] ?? 0, isInList: typeof role === 'number' }
      const filled = role === 'key' ? text : fill({ text, ...place })
      const isTyped = filled !== text && /^(true|false|-?(0|[1-9]\d{0,14})(\.\d+)?)$/.test(filled)
      node.value = isTyped ? JSON.parse(filled) : filled
      node.source = filled
    },
  })
}

/**
 * Joins `{ cleanup.policy: compact,delete }` again, for the settings that are lists and for `otherLists`. Returns the
 * offsets of the other words that stand in braces behind a comma, without a value.
 */
export function joinLists(document: Document, otherLists: readonly string[] = []): number[] {
  const strays: number[] = []
  const isList = (name: string): boolean =>
    otherLists.includes(name) ||
    (NEWEST_BROKER_KEYS.get(name) ?? NEWEST_TOPIC_KEYS.get(name))?.type === 'list' ||
    /listeners$|protocol\.map$/.test(name)
  visit(document, {
    Map(_, map) {
      if (map.flow !== true) return
      let last: Pair | undefined
      map.items = map.items.filter((pair) => {
        const list = last?.value
        if (pair.value !== null || !isPlain(pair.key)) last = pair
        else if (isPlain(list) && isList(String(last?.key))) {
          list.value = list.source = `${list.source},${pair.key.source}`
          return false
        } else if (last !== undefined) strays.push(pair.key.range?.[0] ?? 0)
        return true
      })
    },
  })
  return strays
}

function isPlain(node: unknown): node is Scalar {
  return isScalar(node) && node.type === 'PLAIN'
}

function translated(text: string, from: string, to: string): string {
  return [...from].reduce((result, sign, at) => result.replaceAll(sign, to.charAt(at)), text)
}
