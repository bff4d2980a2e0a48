// The command that repeats a finding of `chaos run`.

import {
  databaseAddress,
  SECRET_LENGTH_MIN,
  Secrets,
  withoutPassword,
  withoutSecrets,
} from '@actorlog/chaos/application'
import { isSecretSetting, mayBeSecret } from '@actorlog/chaos/secret-names'
import { shellWord } from '../../library/text/printable.ts'
import type { Io } from '../io.ts'
import { databaseOf } from '../sim/service-options.ts'

/** The flags whose value a shell reads: ours, and that of `sh -c`. */
const SHELL_FLAG = /^(--stored|--total|-[a-z]*c)$/
/** The password of a URL, also with characters that a URL should have escaped. Digits alone are a port. */
const URL_PASSWORD = /(:\/\/[^\s:/]*:)(?!\d+[/?,"]).+(?=@)/s

/** The user's words with these options in the place of its own and its `--step`, and without passwords. */
export function repeatCommand(
  raw: readonly string[],
  options: readonly string[],
  env: Io['env'],
): string {
  const dashes = raw.includes('--') ? raw.indexOf('--') : raw.length
  const given = raw.slice(raw.indexOf('run') + 1, dashes)
  const flagOf = (at: number): string => {
    const word = given[at] ?? ''
    if (word.startsWith('--')) return word.replace(/=.*/s, '')
    return given[at - 1] === '--quick' || given[at - 1] === '--plan' ? '' : (given[at - 1] ?? '')
  }
  const own = given.flatMap((word, at) => {
    const flag = flagOf(at)
    if (flag === '--step' || flag === '--plan' || (flag.startsWith('--') && options.includes(flag)))
      return []
    if (flag === '--sasl') return word.replace(/:.*/s, ':PASSWORD')
    const header = /^(--header=|-H)?[^:=]*/.exec(word)?.[0] ?? ''
    const isHeader = flag === '--header' || flag === '-H' || word.startsWith('-H')
    if (isHeader && header !== word && mayBeSecret(header))
      return `${header}${word[header.length] === ':' ? ': ' : '='}PASSWORD`
    if (flag === '--database') return withVariableName(word, env)
    return flag === '--stored' || flag === '--total' ? withVariables(word, env) : word
  })
  const words = [...options, ...own, ...raw.slice(dashes)]
  return `actorlog chaos run ${words.map(maskedWord).map(shellWord).join(' ')}`
}

/** Unless a shell reads the word, a secret in it goes on to the word's end, whatever its characters. */
function maskedWord(word: string, at: number, words: readonly string[]): string {
  const before = words[at - 1] ?? ''
  if (before.startsWith('-') && isSecretSetting(before) && !word.startsWith('--')) return 'PASSWORD'
  const [, name = '', value = ''] = /^([\w.-]+)=(.+)$/s.exec(word) ?? []
  if (/\s/.test(word) && [before, name].some((flag) => SHELL_FLAG.test(flag)))
    return withoutSecrets(word)
  if (isSecretSetting(name)) return `${name}=PASSWORD`
  // An address is the whole word, as in `Host=db;Password=…`, or its value, as in `--db=postgres://…`.
  const secrets = new Secrets()
  for (const address of [word, value].map((text) => databaseAddress(text)))
    if (typeof address !== 'string') secrets.addDatabase(address)
  return secrets.masked(word.replace(URL_PASSWORD, '$1PASSWORD'))
}

/** The user's shell may have filled in a URL, whose variable does as well and shows no password. */
function withVariableName(word: string, env: Io['env']): string {
  const value = word.replace(/^--database=/, '')
  const name = Object.keys(env).find((each) => env[each] === value)
  const { address = '' } = databaseOf(value)
  const masked = withoutSecrets(
    value.slice(0, value.length - address.length) + withoutPassword(address),
  )
  return masked === value ? word : word.slice(0, -value.length) + (name ?? masked)
}

/** The user's shell may have filled in a secret, which the shell of the command can do as well. */
function withVariables(command: string, env: Io['env']): string {
  return Object.entries(env)
    .flatMap(([name, value = '']) => {
      const isSecret = mayBeSecret(name) || withoutSecrets(value) !== value
      return isSecret && value.length >= SECRET_LENGTH_MIN ? { name, value } : []
    })
    .sort((a, b) => b.value.length - a.value.length)
    .reduce(
      (text, { name, value }) =>
        text.replaceAll(`'${value}'`, `"\${${name}}"`).replaceAll(value, `\${${name}}`),
      command,
    )
}
