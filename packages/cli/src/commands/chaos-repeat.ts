// The command that repeats a finding of `chaos run`.

import { isSecretSetting, mayBeSecret } from '@actorlog/chaos/secret-names'
import {
  databaseAddress,
  SECRET_LENGTH_MIN,
  Secrets,
  withoutPassword,
  withoutSecrets,
} from '@actorlog/chaos-run'
import { shellWord } from '@actorlog/user-io/text'
import type { Io } from '../io.ts'
import { databaseOf } from '../sim/service-options.ts'

/** The flags whose value a shell reads: ours, and that of `sh -c`. */
const SHELL_FLAG = /^(--stored|--total|-[a-z]*c)$/
/** The password of a URL, also with characters that a URL should have escaped. Digits alone are a port. */
const URL_PASSWORD = /(:\/\/[^\s:/]*:)(?!\d+[/?,"]).+(?=@)/s
/** A header or a field of JSON, whose value is neither a variable nor a placeholder. */
const NAMED_VALUE = /(["']([\w.-]+)(?:"\s*:\s*"|:\s*))([^\s"'${][^"'${]*)(?=["'])/g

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
  const choosesSteps = options.includes('--step') || options.includes('--quick')
  const own = given.flatMap((word, at) => {
    const flag = flagOf(at)
    if (
      ['--step', '--plan', '--save'].includes(flag) ||
      (flag.startsWith('--') && options.includes(flag))
    )
      return []
    if (choosesSteps && (flag === '--battery' || flag === '--shard')) return []
    if (flag === '--database') return withVariableName(word, env)
    return flag === '--stored' || flag === '--total'
      ? withVariables(word, env)
      : withoutLogin(word, flag)
  })
  const words = [...options, ...own, ...raw.slice(dashes)]
  return `actorlog chaos run ${words.map(maskedWord).map(shellWord).join(' ')}`
}

/** The same words, with `PASSWORD` in the place of each secret. */
export function maskedWords(words: readonly string[]): string[] {
  return words
    .map((word, at) => {
      const flag = word.startsWith('--') ? word.replace(/=.*/s, '') : (words[at - 1] ?? '')
      return flag === '--database' ? withVariableName(word, {}) : withoutLogin(word, flag)
    })
    .map(maskedWord)
}

function withoutLogin(word: string, flag: string): string {
  if (flag === '--sasl') return word.replace(/:.*/s, ':PASSWORD')
  const header = /^(--header=|-H)?[^:=]*/.exec(word)?.[0] ?? ''
  const isHeader = flag === '--header' || flag === '-H' || word.startsWith('-H')
  if (isHeader && header !== word && mayBeSecret(header))
    return `${header}${word[header.length] === ':' ? ': ' : '='}PASSWORD`
  return word
}

/** Unless a shell reads the word, a secret in it goes on to the word's end, whatever its characters. */
function maskedWord(word: string, at: number, words: readonly string[]): string {
  const before = words[at - 1] ?? ''
  if (before.startsWith('-') && isSecretSetting(before) && !word.startsWith('--')) return 'PASSWORD'
  const [, name = '', value = ''] = /^([\w.-]+)=(.+)$/s.exec(word) ?? []
  if (/\s/.test(word) && [before, name].some((flag) => SHELL_FLAG.test(flag)))
    return withoutNamedSecrets(withoutSecrets(word))
  if (isSecretSetting(name)) return `${name}=PASSWORD`
  // An address is the whole word, as in `Host=db;Password=…`, or its value, as in `--db=postgres://…`.
  const secrets = new Secrets()
  for (const address of [word, value].map((text) => databaseAddress(text)))
    if (typeof address !== 'string') secrets.addDatabase(address)
  return withoutNamedSecrets(secrets.masked(word.replace(URL_PASSWORD, '$1PASSWORD')))
}

function withoutNamedSecrets(word: string): string {
  return word.replace(NAMED_VALUE, (whole, before: string, name: string) =>
    isSecretSetting(name) || /^cookie$/i.test(name) ? `${before}PASSWORD` : whole,
  )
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
  return secretVariables(env).reduce(
    (text, { name, value }) =>
      text.replaceAll(`'${value}'`, `"\${${name}}"`).replaceAll(value, `\${${name}}`),
    command,
  )
}

/** The variables that may hold a secret, the longest first. */
export function secretVariables(env: Io['env']): { name: string; value: string }[] {
  return Object.entries(env)
    .flatMap(([name, value = '']) => {
      const isSecret = mayBeSecret(name) || withoutSecrets(value) !== value
      return isSecret && value.length >= SECRET_LENGTH_MIN ? { name, value } : []
    })
    .sort((a, b) => b.value.length - a.value.length)
}
