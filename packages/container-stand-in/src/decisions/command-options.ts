// Reads the options of a program in a container, and refuses each other option by its name.
import { type ParseArgsConfig, parseArgs } from 'node:util'
import { Refusal } from './errors.ts'

/** The options of one call, by their long names. */
export interface CommandOptions {
  readonly operands: readonly string[]
  has(name: string): boolean
  all(name: string): string[]
  last(name: string): string | undefined
}

/** `known` has words such as `fail,f` and `output,o=`: a long name, perhaps a letter, and `=` if it takes a value. */
export function commandOptions(
  program: string,
  args: readonly string[],
  known: string,
): CommandOptions {
  const options: ParseArgsConfig['options'] = {}
  for (const word of known.split(/\s+/)) {
    const [name = '', short] = word.split(/[,=]/)
    options[name] = { type: word.endsWith('=') ? 'string' : 'boolean', ...(short && { short }) }
  }
  const { tokens, positionals } = parseArgs({
    args: [...args],
    options,
    strict: false,
    tokens: true,
  })
  const given = tokens.filter((it) => it.kind === 'option')
  for (const { name, rawName, value } of given) {
    if (!Object.hasOwn(options, name)) throw new Refusal(`${program} ${rawName}`)
    if (options[name]?.type === 'string' && value === undefined)
      throw new Refusal(`${program} ${rawName} without a value`, 'give it a value')
  }
  const all = (name: string): string[] =>
    given.filter((it) => it.name === name).map((it) => it.value ?? '')
  return {
    operands: positionals,
    all,
    has: (name) => all(name).length > 0,
    last: (name) => all(name).at(-1),
  }
}
