// Keeps passwords and tokens out of what a report repeats of the user's input, since reports end up in CI logs.

import type { DatabaseAddress } from '../database/address.ts'

const SECRETS = [
  // In a URL, and in the address of Go's MySQL driver.
  /(:\/\/[^\s:/]*:)[^\s$][^\s/]*(?=@)/g,
  /(\w:)[^\s$/]\S*(?=@(?:tcp|unix)?\(|@\/)/g,
  /((?:password|passwd|pwd|secret|token|_auth|api[_-]?key)=')[^$'][^']*(?=')/gi,
  /((?:password|passwd|pwd|secret|token|_auth|api[_-]?key)=")[^$"][^"]*(?=")/gi,
  /((?:password|passwd|pwd|secret|token|_auth|api[_-]?key)(?:=| = )['"]?)[^\s$&;'"][^\s&;'"]*/gi,
  /(\s--(?:password|token)\s+['"]?)[^\s$'"-][^\s'"]*/g,
  /(\b(?:(?:mongosh|mongo|cqlsh)\s(?:.*?\s)?-p|sqlcmd\s(?:.*?\s)?-P)\s*['"]?)[^\s$'"][^\s'"]*/g,
  /(\bcurl\s(?:.*?\s)?(?:-u|--user)\s+['"]?[^\s:]*:)[^\s$'"][^\s'"]*/g,
  /(\bauthorization:\s*(?:Bearer|Basic|Token)\s+)[^\s$'"][^\s'"]*/gi,
  /(\b(?:mysql|mariadb)\s(?:.*?\s)?-p['"]?)[^\s$'"][^\s'"]*/g,
  /(\bredis-cli\s(?:.*?\s)?(?:-a|--pass)\s+['"]?)[^\s$'"][^\s'"]*/g,
]

/** The names of variables and headers whose whole value is secret. */
export const SECRET_NAME: RegExp = /pass|(^|_)pw($|_)|_pwd|secret|token|auth|cookie|api[_-]?key/i

/** The text with `PASSWORD` in the place of each secret; a variable in such a place stays. */
export function withoutSecrets(text: string): string {
  return SECRETS.reduce((masked, pattern) => masked.replace(pattern, '$1PASSWORD'), text)
}

/** A shorter value is in a text by chance. */
export const SECRET_LENGTH_MIN = 6
/** Their values are the report's own words. */
const FIXED_FIELDS = ['verdict', 'status', 'state', 'check', 'severity', 'blame', 'step', 'kind']

/** Hides the secrets of one run, also where a program has quoted one alone, or has cut it short. */
export class Secrets {
  readonly #values = new Set<string>()
  /** Each is a user, a colon and a password. */
  readonly #logins = new Set<string>()

  /** Learns the secrets among variables, commands or a scenario. */
  add(value: unknown, name = ''): void {
    // Records are test data.
    if (/^values?$/.test(name)) return
    if (typeof value === 'object' && value !== null)
      for (const [key, each] of Object.entries(value)) this.add(each, key)
    if (typeof value !== 'string') return
    // SSH_AUTH_SOCK and GIT_AUTHOR_NAME hold none.
    if (SECRET_NAME.test(name) && !value.startsWith('/') && !/author(?!iz)/i.test(name))
      for (const each of [value, value.replace(/^(Bearer|Basic) /i, '')]) this.#values.add(each)
    for (const [, login = ''] of value.matchAll(/:\/\/([^\s:/]*:[^\s$][^\s/]*)@/g))
      this.#logins.add(login)
    for (const pattern of SECRETS)
      for (const [whole, before = ''] of value.matchAll(pattern)) {
        const secret = whole.slice(before.length)
        // As in postgres://postgres:postgres@localhost, where hiding each one would only tell it.
        if (withoutSecrets(value).includes(secret)) continue
        this.#values.add(secret).add(new URLSearchParams(`s=${secret}`).get('s') ?? secret)
      }
  }

  /** Learns the password of a database, unless the rest of the address would tell it. */
  addDatabase(address: DatabaseAddress): void {
    if (address.dialect === 'sqlite' || address.password === undefined) return
    const { password, user, database, dialect } = address
    if (![user, database, dialect].some((it) => it?.includes(password))) this.#values.add(password)
  }

  /** A password that is also the name of a topic or group would be told by hiding each such name. */
  spare(names: readonly string[]): void {
    for (const value of this.#values)
      if (names.some((name) => name.includes(value))) this.#values.delete(value)
  }

  /** The text with `PASSWORD` in the place of each secret. */
  masked(text: string): string {
    return this.#withoutKnown(withoutSecrets(text))
  }

  /** The same for each text within plain data. */
  maskedIn<Data>(data: Data): Data {
    const mask = (name: string, value: unknown): unknown => {
      if (typeof value !== 'string' || FIXED_FIELDS.includes(name)) return value
      return name === 'scenario' ? this.#withoutKnown(value) : this.masked(value)
    }
    return JSON.parse(JSON.stringify(data, mask))
  }

  #withoutKnown(given: string): string {
    let text = given
    for (const value of [...this.#values].sort((a, b) => b.length - a.length))
      if (value.length >= SECRET_LENGTH_MIN) text = text.replaceAll(value, 'PASSWORD')
    for (const login of this.#logins) {
      const user = login.slice(0, login.indexOf(':') + 1)
      for (let length = login.length; length > user.length + 1; length--)
        text = text.replaceAll(`//${login.slice(0, length)}`, `//${user}PASSWORD`)
    }
    return text
  }
}
