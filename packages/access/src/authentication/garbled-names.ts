// The names that Java 17, and releases from 0.2.0 to 0.9.0, made of a BMPString or a T61String by reading it as UTF-8.
// A certificate gives that spelling exactly. For the owner of a delegation token there is only today's text.
import { earlierSpellingsOf } from './earlier-spelling.ts'
import type { EarlierPrincipal } from './principal.ts'

/** An escaped zero byte, another control character, or the replacement for a byte that is no UTF-8. */
const GARBLED = /\\00|[\p{Cc}\ufffd]/u

/** Several names share one such spelling, so it identifies nobody. */
export function isGarbled(principal: string): boolean {
  return GARBLED.test(principal)
}

/** The earlier spellings of a token's owner, with those of `principals` that may be garbled ones. These only deny. */
export function ownerSpellingsOf(owner: string, principals: readonly string[]): EarlierPrincipal[] {
  const own = readablePartOf(owner)
  const garbled = [...new Set(principals)]
    .filter((principal) => isGarbled(principal) && readablePartOf(principal) === own)
    .map((principal) => ({ principal, grants: false }))
  return [...earlierSpellingsOf(owner), ...garbled]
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
