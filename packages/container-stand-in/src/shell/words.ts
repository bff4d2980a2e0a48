// Expands the words of a script: quotes, variables and `$(…)`. Patterns of file names are refused.
import type { ParsedScript, WordPart } from 'unbash'
import { LimitError, Refusal } from '../decisions/errors.ts'
import { OUTPUT_BYTES_MAX } from '../decisions/limits.ts'
import type { Scope } from './process.ts'

/** Patterns that stay as written: settings and addresses, which match no file, and the table that port checks read. */
const KEPT_PATTERN = /^[^/*?]*[=:]|^\/proc\/net\/tcp\*$/

interface Word {
  readonly text?: string
  readonly value: string
  readonly parts?: readonly WordPart[] | undefined
}

/** What an expansion reads. */
export interface Expansion {
  readonly scope: Scope
  outputOf(script: ParsedScript): Promise<string>
}

/** The word as one text, as in an assignment. */
export async function textOf(
  { text: written, value, parts }: Word,
  from: Expansion,
): Promise<string> {
  if (written?.startsWith('~')) throw new Refusal('~ in a script', 'write the whole path')
  if (parts === undefined) return value
  let text = ''
  for (const part of parts) text = bounded(text + (await partText(part, from)))
  return text
}

/** The arguments that the word becomes. The result of an expansion outside quotes is split at white space. */
export async function fieldsOf(word: Word, from: Expansion): Promise<string[]> {
  const { parts } = word
  if (parts === undefined || word.text?.startsWith('~')) return [await textOf(word, from)]
  if (parts.length === 1 && /^"\$(@|\{@\})"$/.test(word.text ?? '')) return from.scope.args.slice(1)
  const fields: (string | undefined)[] = [undefined]
  let isPattern = false
  let whole = ''
  for (const part of parts) {
    const text = await partText(part, from)
    const isSplit = part.type.endsWith('Expansion')
    whole = bounded(whole + text)
    isPattern ||= part.type === 'Glob' || (isSplit && /[*?[]/.test(text))
    const [first, ...others] = isSplit
      ? text.split(new RegExp(`[${separators(from.scope)}]+`)).map((it) => it || undefined)
      : [text]
    if (first !== undefined) fields.push((fields.pop() ?? '') + first)
    for (const other of others) fields.push(other)
  }
  if (isPattern && !KEPT_PATTERN.test(whole))
    throw new Refusal(`the file pattern ${word.text}`, 'name each file, or quote the word')
  return fields.filter((it) => it !== undefined)
}

function separators({ variables }: Scope): string {
  const characters = variables.get('IFS') ?? ' \t\n'
  if (/^[ \t\n]+$/.test(characters)) return characters
  throw new Refusal('an IFS other than white space', 'separate the words with spaces')
}

/** The real image may set a variable that is missing here. */
function unsetText(name: string, { options }: Scope): string {
  if (options.has('nounset'))
    throw new Refusal(`the unset variable ${name} after set -u`, 'give the container that variable')
  return ''
}

export function bounded(text: string): string {
  if (text.length > OUTPUT_BYTES_MAX)
    throw new LimitError(OUTPUT_BYTES_MAX, 'bytes in a line of a script')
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
      return parameter(part.text.slice(1), from.scope) ?? unsetText(part.text.slice(1), from.scope)
    case 'CommandExpansion':
      if (part.script === undefined) break
      return (await from.outputOf(part.script)).replace(/\n+$/, '')
    case 'ParameterExpansion': {
      const { operation, prefix, index } = part
      if (prefix !== undefined || index !== undefined) break
      const value = parameter(part.parameter, from.scope)
      if (operation === undefined) return value ?? unsetText(part.parameter, from.scope)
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
  if (name === '@' || name === '*')
    return args.slice(1).join(variables.get('IFS')?.charAt(0) ?? ' ')
  // Bash computes these variables.
  if (/\W|^(RANDOM|SECONDS|PWD|LINENO|E?UID|BASH_\w+)$/.test(name) && !variables.has(name))
    throw new Refusal(`$${name} in a script`)
  return /^\d+$/.test(name) ? args[Number(name)] : variables.get(name)
}
