// The names that Java 17, and releases from 0.2.0 to 0.9.0, made of a BMPString or a T61String by reading it as UTF-8.
// A certificate gives that spelling exactly. For the owner of a delegation token there is only today's text.
import { earlierSpellingsOf } from './earlier-spelling.ts'
import type { EarlierPrincipal } from './principal.ts'

/**
 * An escaped zero byte, a control character, or the replacement for a byte that is no UTF-8. In a user name such as
 * `CORP\00123`, further digits follow the zeros.
 */
const GARBLED = /[:=]\\00|\\00(?!\d)|\\00\d\\00|[\p{Cc}\ufffd]/u
/** One attribute of a subject, or the whole of a name that a mapping rule has made. */
const ATTRIBUTE = /([\w.]+=)?((?:\\.|[^,+\\])+)/gs

/** Several names share one such spelling, so it identifies nobody. A spelling in plain ASCII cannot be recognized. */
export function isGarbled(principal: string): boolean {
  return GARBLED.test(principal)
}

/** The earlier spellings of a token's owner, with those of `principals` that may be garbled ones. These only deny. */
export function ownerSpellingsOf(owner: string, principals: readonly string[]): EarlierPrincipal[] {
  const own = attributesOf(owner).map((it) => ({ ...it, garblings: garblingsOf(it.value) }))
  const isSame = ({ key, value }: Attribute, at: number): boolean =>
    key === own[at]?.key && value === own[at].value
  const mayBeOwn = (it: Attribute, at: number): boolean =>
    isSame(it, at) ||
    (it.key === own[at]?.key &&
      (own[at].garblings.includes(it.value.toLowerCase()) ||
        hasGarbledPart(own[at].value, it.value)))
  const readable = readablePartOf(owner)
  const garbled = [...new Set(principals)].filter((principal) => {
    // Text that a mapping rule has added is not garbled, so the attributes of such a name do not match.
    if (isGarbled(principal) && readablePartOf(principal) === readable) return true
    const stored = attributesOf(principal)
    return stored.length === own.length && stored.every(mayBeOwn) && !stored.every(isSame)
  })
  return [...earlierSpellingsOf(owner), ...garbled.map((it) => ({ principal: it, grants: false }))]
}

interface Attribute {
  readonly key: string
  /** Without escapes. */
  readonly value: string
}

function attributesOf(principal: string): Attribute[] {
  const name = principal.slice(principal.indexOf(':') + 1)
  return Array.from(name.matchAll(ATTRIBUTE), ([, key = '', escaped = '']) => ({
    key,
    value: escaped.replace(/\\(00|.)/gs, (_, char: string) => (char === '00' ? '\0' : char)),
  }))
}

/** In lower case, as a mapping rule may have changed the case after the garbling. */
function garblingsOf(value: string): string[] {
  const codes = value.split('').map((char) => char.charCodeAt(0))
  const bmpString = codes.flatMap((code) => [code >> 8, code & 0xff])
  return [bmpString, ...(codes.every((code) => code <= 0xff) ? [codes] : [])]
    .map((bytes) => new TextDecoder().decode(Uint8Array.from(bytes)))
    .filter((text) => text !== value)
    .map((text) => text.toLowerCase())
}

/** Whether the two differ only in a part that `stored` has garbled. A mapping rule has added the text around it. */
function hasGarbledPart(value: string, stored: string): boolean {
  const [, before = '', part, after = ''] =
    /^([\0-\x7f]*)([^\0-\x7f](?:.*[^\0-\x7f])?)([\0-\x7f]*)$/s.exec(value) ?? []
  if (part === undefined || !stored.startsWith(before) || !stored.endsWith(after)) return false
  return garblingsOf(part).includes(
    stored.slice(before.length, stored.length - after.length).toLowerCase(),
  )
}

/** What the garbling leaves of a name: its bytes in ASCII without escapes, and one mark for each run of other bytes. */
function readablePartOf(name: string): string {
  const bytesOf = (char: string): string =>
    String.fromCharCode(char.charCodeAt(0) >> 8, char.charCodeAt(0) & 0xff)
  return name
    .replace(/[^\0-\xff]/g, bytesOf)
    .replace(/\\00|\\|\0/g, '')
    .replace(/[\x80-\xff]+/g, '\ufffd')
}
