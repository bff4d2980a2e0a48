// Keeps passwords and tokens out of what a report repeats of the user's input, since reports end up in CI logs.

import { type DatabaseAddress, databaseAddress } from '@actorlog/chaos/scenario'
import { mayBeSecret, SECRET_ENDING } from '@actorlog/chaos/secret-names'
import { cutPasswordPattern, passwordPattern, placedPasswordPattern } from './password-forms.ts'

const SECRETS = [
  // In the URL of a database, also with a slash that was not escaped: the name of a database has no @.
  /(\b(?:postgres(?:ql)?|mysql|mariadb|mongodb|rediss?|amqps?)(?:\+\w+)?:\/\/(?:[^\s:/@[]*:|[^\s:/[]*:(?!\d+\b)))[^\s$][^\s?;,'"]*(?=@)/g,
  // In a URL, and in the address of Go's MySQL driver.
  /(:\/\/[^\s:/]*:)[^\s$][^\s/]*(?=@)/g,
  /(\w:)[^\s$/]\S*(?=@(?:tcp|unix)?\(|@\/)/g,
  // Any other URL with such a slash. Digits before the slash would be a port.
  /(:\/\/[^\s:/[]*:)(?!\d+[/;?,]|\$)[^\s/@'"{<]*\/[^\s'"]*(?=@)/g,
  // Among MongoDB's `authMechanismProperties`.
  /(SESSION_TOKEN(?::|%3A))[^\s$&,'"][^\s&,'"]*/gi,
  // Among libpq's keywords, only a space ends a value.
  /(\spassword=)[^\s$'"](?:\S*[^\s'"])?/g,
  new RegExp(String.raw`((?:${SECRET_ENDING.source})=')(?!\$)(?:\\.|[^'\\])+(?=')`, 'gi'),
  new RegExp(`((?:${SECRET_ENDING.source})=")[^$"][^"]*(?=")`, 'gi'),
  new RegExp(String.raw`((?:${SECRET_ENDING.source})(?:=| = )['"]?)[^\s$&;'"][^\s&;'"]*`, 'gi'),
  /(\s--(?!no-)(?:\w+-)*(?:password|pass|token)\s+['"]?)[^\s$'"-][^\s'"]*/g,
  /(\b(?:(?:mongosh|mongo|cqlsh)\s(?:.*?\s)?-p|sqlcmd\s(?:.*?\s)?-P)\s*['"]?)[^\s$'"][^\s'"]*/g,
  /(\bcurl\s(?:.*?\s)?(?:-u|--user)\s+['"]?[^\s:]*:)[^\s$'"][^\s'"]*/g,
  /(\bauthorization:\s*(?:Bearer|Basic|Token)\s+)[^\s$'"][^\s'"]*/gi,
  /(\b(?:mysql|mariadb)\s(?:.*?\s)?-p['"]?)[^\s$'"][^\s'"]*/g,
  /(\bredis-cli\s(?:.*?\s)?(?:-a|--pass)\s+['"]?)[^\s$'"][^\s'"]*/g,
]

/** The text with `PASSWORD` in the place of each secret; a variable in such a place stays. */
export function withoutSecrets(text: string): string {
  return SECRETS.reduce((masked, pattern) => masked.replace(pattern, '$1PASSWORD'), text)
}

/**
 * The same for a text that may be the address of a database. actorlog takes an address as it is, so a password may have
 * a space, or begin with `$`, which in a command would be a variable.
 */
export function withoutPassword(text: string): string {
  const address = databaseAddress(text)
  if (typeof address === 'string' || address.dialect === 'sqlite' || !address.password)
    return withoutSecrets(text.replace(/^([\w+:]+:\/\/[^\s:/]*:)\$[^\s?]*(?=@)/, '$1PASSWORD'))
  return withoutSecrets(
    text.replace(placedPasswordPattern(address.password, address.user), 'PASSWORD'),
  )
}

/** A shorter value is in a text by chance. */
export const SECRET_LENGTH_MIN = 6
/** Their values are the report's own words. */
const FIXED_FIELDS = ['verdict', 'status', 'state', 'check', 'severity', 'blame', 'step', 'kind']

/** Hides the secrets of one run, also where a program has quoted one alone, or has cut it short. */
export class Secrets {
  /** The secrets that are hidden wherever they stand. */
  readonly #values = new Map<string, RegExp>()
  /** The passwords that are hidden behind their user or their setting's name, however short they are. */
  readonly #logins = new Map<string, { readonly whole: RegExp; readonly cut: RegExp }>()

  /** Learns the secrets among variables, commands or a scenario. */
  add(value: unknown, name = ''): void {
    // Records are test data.
    if (/^values?$/.test(name)) return
    if (typeof value === 'object' && value !== null)
      for (const [key, each] of Object.entries(value)) this.add(each, key)
    if (typeof value !== 'string') return
    // SSH_AUTH_SOCK and GIT_AUTHOR_NAME hold none.
    if (mayBeSecret(name) && !value.startsWith('/') && !/author(?!iz)/i.test(name))
      for (const each of [value, value.replace(/^(Bearer|Basic) /i, '')]) this.#addValue(each)
    for (const [, user, password = ''] of value.matchAll(/:\/\/([^\s:/]*):([^\s$][^\s/]*)@/g))
      this.#addLogin(password, user)
    const address = databaseAddress(value)
    // In a command, `$` begins a variable.
    if (typeof address !== 'string' && !/[:=]['"]?\$/.test(value)) this.addDatabase(address)
    for (const pattern of SECRETS)
      for (const [whole, before = ''] of value.matchAll(pattern)) {
        const secret = whole.slice(before.length)
        // As in postgres://postgres:postgres@localhost, where hiding each one would only tell it.
        if (withoutSecrets(value).includes(secret)) continue
        this.#addValue(secret)
        this.#addValue(new URLSearchParams(`s=${secret}`).get('s') ?? secret)
      }
  }

  /** Learns the password of a database. If the rest of the address has it too, hiding it there would tell it. */
  addDatabase(address: DatabaseAddress): void {
    if (address.dialect === 'sqlite' || !address.password) return
    const { password, user, database, dialect } = address
    if (![user, database, dialect].some((it) => it?.includes(password))) this.#addValue(password)
    this.#addLogin(password, user)
  }

  /** A password that is also the name of a topic or group would be told by hiding each such name. */
  spare(names: readonly string[]): void {
    for (const value of this.#values.keys())
      if (names.some((name) => name.includes(value))) this.#values.delete(value)
  }

  /** The text with `PASSWORD` in the place of each secret. */
  masked(text: string): string {
    // The known ones first: a pattern may take a part of a password for all of it, and leave the rest.
    return withoutSecrets(this.#withoutKnown(text))
  }

  /** The same for each text within plain data. */
  maskedIn<Data>(data: Data): Data {
    const mask = (name: string, value: unknown): unknown => {
      if (typeof value !== 'string' || FIXED_FIELDS.includes(name)) return value
      return name === 'scenario' ? this.#withoutKnown(value) : this.masked(value)
    }
    return JSON.parse(JSON.stringify(data, mask))
  }

  #addValue(value: string): void {
    if (value.length >= SECRET_LENGTH_MIN) this.#values.set(value, passwordPattern(value))
  }

  #addLogin(password: string, user: string | undefined): void {
    const [whole, cut] = [placedPasswordPattern(password, user), cutPasswordPattern(password, user)]
    this.#logins.set(`${user}:${password}`, { whole, cut })
  }

  #withoutKnown(text: string): string {
    const logins = [...this.#logins.values()]
    const longestFirst = [...this.#values].sort(([a], [b]) => b.length - a.length)
    return [
      ...logins.map(({ whole }) => whole),
      ...longestFirst.map(([, pattern]) => pattern),
      ...logins.map(({ cut }) => cut),
    ].reduce((masked, pattern) => masked.replace(pattern, 'PASSWORD'), text)
  }
}
