// Fills in variables of the environment as Compose does: `${NAME}`, `${NAME:-default}` and the like. Unlike in Compose,
// an unset one is an error, and a dollar sign that begins no placeholder is text: passwords have them.

import { mayBeSecret } from '@actorlog/chaos/secret-names'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '@actorlog/user-io'

/** What may stand around a `$NAME` without braces. */
const EDGE = /[\s"'=:;,/\\@._-]/.source
/** A default may hold one further level of placeholders. */
const IN_BRACES = /\{((?:[^{}]|\{[^{}]{0,4096}\}){0,4096})\}/.source
const PLACEHOLDER = new RegExp(
  `(\\$?)\\$${IN_BRACES}|(?<=^|${EDGE})(\\$*)\\$([A-Z][A-Z\\d_]+)(?!\\w)(?=$|${EDGE})`,
  'g',
)
const VARIABLE = /^([A-Za-z_]\w{0,199})(?:(:?)([-?+])(.*))?$/s
/** Those of Kafka's config providers, such as `${env:NAME}`, are filled in later. */
const OF_PROVIDER = /^[\w.-]+:/
/** Those of Windows, of a shell's commands and of templates. */
const OF_OTHER_TOOL = /^(%[A-Z][A-Z\d_]+%|\$\(.+\)|\{\{.+\}\})$/
/** A name behind a dollar sign, in what is left of a text. */
const LEFT_NAME = /(?<!\$)\$(\{?)([A-Za-z]\w{0,199})/g
/** Within the quotes of such a setting, a backslash and a quote must be escaped. */
const JAAS = /jaas.config$/i
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g
/** In these settings, `${name}` is a group of a regular expression. */
const WITH_GROUPS = /principal\.[\w.]+\.rules$/

/** Whether the text has a variable in a form that no ordinary text has. */
export function namesVariable(text: string): boolean {
  return /\$\{[A-Z][A-Z\d_]*(:?[-?+][^}]{0,4096})?\}|^\$[A-Z][A-Z\d_]+$/.test(text)
}

/** The variables from which a file is filled in. No message shows a value, which may be a password. */
export class Environment {
  readonly #env: Readonly<NodeJS.ProcessEnv>
  readonly #warn: Warn

  constructor(env: Readonly<NodeJS.ProcessEnv>, warn: Warn) {
    this.#env = env
    this.#warn = warn
  }

  /** The value of the setting or field `name`, filled in. Messages begin with `where`. */
  fill(name: string, text: string, where: string): string {
    if (WITH_GROUPS.test(name) && !namesVariable(text)) return text
    if (OF_OTHER_TOOL.test(text) || this.#leavesVariable(text))
      this.#warn(
        `${where}: a variable is written \${NAME} or \${NAME:-default}, and what looks like one here stays text`,
      )
    return this.#filled(text, where, name)
  }

  /** As in `$name`, `a$NAME`, `${NAME` or Spring's `${NAME:default}`. */
  #leavesVariable(text: string): boolean {
    const left = text.replace(PLACEHOLDER, (whole, _, inBraces?: string) =>
      inBraces === undefined || VARIABLE.test(inBraces) ? ' ' : whole,
    )
    return [...left.matchAll(LEFT_NAME)].some(
      ([, brace, name = '']) =>
        typeof this.#env[name] === 'string' || (brace !== '' && /^[A-Z][A-Z\d_]+$/.test(name)),
    )
  }

  #filled(text: string, where: string, field: string, isQuoted = false): string {
    return text.replace(
      PLACEHOLDER,
      (whole, doubled?: string, inBraces?: string, doubledBare?: string, bare?: string, at = 0) => {
        const inner = inBraces ?? bare ?? ''
        const [, name, colon, operator, rest = ''] = VARIABLE.exec(inner) ?? []
        if (name === undefined && OF_PROVIDER.test(inner)) return whole
        if (doubledBare) this.#warn(`${where}: $$ before a name in capitals stands for one $`)
        if (doubled || doubledBare) return whole.slice(1)
        if (name === undefined)
          throw usageError(
            `${where}: a placeholder has the form \${NAME} or \${NAME:-default}; for the text itself, write $\${`,
          )
        const isInQuotes =
          isQuoted || (JAAS.test(field) && /["']/.test(text.slice(0, at).replace(QUOTED, '')))
        const given = this.#env[name]
        const isSet = typeof given === 'string' && !(colon === ':' && given === '')
        if (operator === '+') return isSet ? this.#filled(rest, where, field, isInQuotes) : ''
        if (isSet) return isInQuotes ? given.replace(/[\\"']/g, '\\$&') : given
        if (operator === '-') return this.#filled(rest, where, field, isInQuotes)
        const advice = rest || 'set it, or double the $ if the text itself is meant'
        const state = given === '' ? 'is empty' : 'is not set'
        // It may be a part of a password that only looks like a name.
        const shown =
          (mayBeSecret(field) || JAAS.test(field)) && bare?.includes('_') === false
            ? 'behind the $'
            : name
        throw usageError(`${where}: the variable ${shown} ${state}; ${advice}`)
      },
    )
  }
}
