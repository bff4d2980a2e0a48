// The syntax of options. A value in braces is in Protobuf's text format.

import { expectWithin } from '../limits.ts'
import { InvalidSchemaError } from '../schema.ts'
import type { Option, OptionValue } from './descriptor.ts'
import type { Tokens } from './tokens.ts'

/** `end` is that of its statement or list. A schema that a registry holds is read without its malformed options. */
export function parseOption(tokens: Tokens, end: ';' | ']'): Option[] {
  if (!tokens.isLenient) return parseAssignment(tokens)
  const start = tokens.at
  try {
    return parseAssignment(tokens)
  } catch (error) {
    if (!(error instanceof InvalidSchemaError)) throw error
  }
  const failed = tokens.at
  tokens.at = start
  for (let depth = 0; depth > 0 || tokens.at < failed || tokens.peek() !== end;) {
    const token = tokens.next()
    depth += Number(token === '{' || token === '[') - Number(token === '}' || token === ']')
  }
  return []
}

/** `name = value`. Other registries also take a list, which gives several. */
function parseAssignment(tokens: Tokens): Option[] {
  const name: string[] = []
  do {
    const isExtension = tokens.take('(')
    name.push(isExtension ? `(${tokens.dottedName()})` : tokens.name())
    if (isExtension) tokens.expect(')')
    expectWithin('nesting', name.length, 'levels of nesting')
  } while (tokens.take('.'))
  tokens.expect('=')
  if (tokens.peek() === '[' || tokens.peek() === '<') tokens.refuse('a value is missing')
  return parseValues(tokens, name, 0)
}

/** The options in square brackets, if there are any. */
export function parseOptionList(tokens: Tokens): Option[] {
  if (!tokens.take('[')) return []
  const options: Option[][] = []
  do options.push(parseOption(tokens, ']'))
  while (tokens.take(',') && !(tokens.isLenient && tokens.peek() === ']'))
  tokens.expect(']')
  return options.flat()
}

function parseValues(tokens: Tokens, name: readonly string[], depth: number): Option[] {
  if (!tokens.take('[')) return [{ name, value: parseValue(tokens, depth) }]
  const items: Option[] = []
  while (!tokens.take(']')) {
    items.push({ name, value: parseValue(tokens, depth), isListed: true })
    if (tokens.peek() !== ']' && !tokens.take(',')) tokens.refuse('a comma is missing')
  }
  return items
}

function parseValue(tokens: Tokens, depth: number): OptionValue {
  if (tokens.isString()) return tokens.string()
  const close = tokens.take('{') ? '}' : tokens.take('<') ? '>' : undefined
  if (close === undefined)
    return tokens.isLenient && tokens.isName() ? tokens.dottedName() : tokens.word()
  expectWithin('nesting', depth, 'levels of nesting')
  const fields: Option[][] = []
  while (!tokens.take(close)) {
    const name = parseFieldName(tokens)
    if (!tokens.take(':') && !/^[{<[]$/.test(tokens.peek())) tokens.refuse('a colon is missing')
    fields.push(parseValues(tokens, [name], depth + 1))
    if (!tokens.take(',')) tokens.take(';')
  }
  return fields.flat()
}

/** In square brackets stands an extension, or the URL of an Any's type. */
function parseFieldName(tokens: Tokens): string {
  if (tokens.isLenient && tokens.isString()) return String(tokens.string())
  if (!tokens.take('[')) return tokens.isLenient ? tokens.dottedName() : tokens.name()
  let name = tokens.dottedName()
  while (tokens.take('/')) name += `/${tokens.dottedName()}`
  tokens.expect(']')
  return `(${name})`
}
