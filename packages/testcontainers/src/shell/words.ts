// Expands the words of a script: quotes, variables and `$(…)`. Patterns of file names stay as they are written.
import type { ParsedScript, WordPart } from 'unbash'
import { LimitError, Refusal } from '../decisions/errors.ts'
import { OUTPUT_BYTES_MAX } from '../decisions/limits.ts'
import type { Scope } from './process.ts'

interface Word {
  readonly value: string
  readonly parts?: readonly WordPart[] | undefined
}

/** What an expansion reads. */
export interface Expansion {
  readonly scope: Scope
  outputOf(script: ParsedScript): Promise<string>
}

/** The word as one text, as in an assignment. */
export async function textOf({ value, parts }: Word, from: Expansion): Promise<string> {
  if (parts === undefined) return value
  let text = ''
  for (const part of parts) text = bounded(text + (await partText(part, from)))
  return text
}

/** The arguments that the word becomes. The result of an expansion outside quotes is split at white space. */
export async function fieldsOf({ value, parts }: Word, from: Expansion): Promise<string[]> {
  if (parts === undefined) return [value]
  if (parts.length === 1 && parts[0]?.text === '"$@"') return from.scope.args.slice(1)
  const fields: (string | undefined)[] = [undefined]
  for (const part of parts) {
    const text = await partText(part, from)
    const [first, ...others] = part.type.endsWith('Expansion')
      ? text.split(/[ \t\n]+/).map((it) => it || undefined)
      : [text]
    if (first !== undefined) fields.push(bounded((fields.pop() ?? '') + first))
    for (const other of others) fields.push(other)
  }
  return fields.filter((it) => it !== undefined)
}

export function bounded(text: string): string {
  if (text.length > OUTPUT_BYTES_MAX)
    throw new LimitError(OUTPUT_BYTES_MAX, 'bytes in a word of a script')
  return text
}

async function partText(part: WordPart, from: Expansion): Promise<string> {
  switch (part.type) {
    case 'Literal':
    case 'SingleQuoted':
    case 'AnsiCQuoted':
      return part.value
    case 'Glob':
      return part.parts === undefined ? part.value : `[${await textOf(part, from)}]`
    case 'DoubleQuoted':
      return await textOf({ value: '', parts: part.parts }, from)
    case 'SimpleExpansion':
      return parameter(part.text.slice(1), from.scope) ?? ''
    case 'CommandExpansion':
      if (part.script === undefined) break
      return (await from.outputOf(part.script)).replace(/\n+$/, '')
    case 'ParameterExpansion': {
      const { operation, prefix, index } = part
      if (prefix !== undefined || index !== undefined) break
      const value = parameter(part.parameter, from.scope)
      if (operation === undefined) return value ?? ''
      if (operation.type !== 'Default' || !operation.operator.endsWith('-')) break
      return (
        (operation.operator === '-' ? value : value || undefined) ??
        (await textOf(operation.operand, from))
      )
    }
  }
  throw new Refusal(`${part.text} in a script`)
}

function parameter(name: string, { variables, args, exitCode, jobs }: Scope): string | undefined {
  if (name === '?') return String(exitCode)
  if (name === '!') return String(jobs.length)
  if (name === '@' || name === '*') return args.slice(1).join(' ')
  if (!/^\w+$/.test(name)) throw new Refusal(`$${name} in a script`)
  return /^\d+$/.test(name) ? args[Number(name)] : variables.get(name)
}
