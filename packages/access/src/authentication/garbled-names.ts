// The names that Java 17, and releases from 0.2.0 to 0.9.0, made of a BMPString or a T61String by reading it as UTF-8.
// A certificate gives that spelling exactly. For the owner of a delegation token there is only today's text.
import { earlierSpellingsOf } from './earlier-spelling.ts'
import type { EarlierPrincipal } from './principal.ts'

/** An escaped zero byte that begins a value, a control character, or the replacement for a byte that is no UTF-8. */
const GARBLED = /[:=]\\00|[\p{Cc}\ufffd]/u
/** One attribute of a subject, or the whole of a name that a mapping rule has made. */
const ATTRIBUTE = /([\w.]+=)?((?:\\.|[^,+\\])+)/gs

/** Several names share one such spelling, so it identifies nobody. A spelling in plain ASCII cannot be recognized. */
export function isGarbled(principal: string): boolean {
  return GARBLED.test(principal)
}

/** The earlier spellings of a token's owner, with those of `principals` that may be garbled ones. These only deny. */
export function ownerSpellingsOf(owner: string, principals: readonly string[]): EarlierPrincipal[] {
  const own = attributesOf(owner)
  const garbled = [...new Set(principals)].filter((principal) => {
    const stored = attributesOf(principal)
    const isSame = ({ key, value }: Attribute, at: number): boolean =>
      key === own[at]?.key && value === own[at].value
    const mayBeOwn = (it: Attribute, at: number): boolean =>
      isSame(it, at) || (it.key === own[at]?.key && isGarblingOf(own[at].value, it.value))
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

/** A mapping rule may have changed the case after the garbling. */
function isGarblingOf(value: string, stored: string): boolean {
  const codes = value.split('').map((char) => char.charCodeAt(0))
  const bmpString = codes.flatMap((code) => [code >> 8, code & 0xff])
  return [bmpString, ...(codes.every((code) => code <= 0xff) ? [codes] : [])]
    .map((bytes) => new TextDecoder().decode(Uint8Array.from(bytes)))
    .some((text) => text !== value && text.toLowerCase() === stored.toLowerCase())
}
