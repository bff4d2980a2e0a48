// `ssl.principal.mapping.rules`: turns the subject of a client certificate into a user name.
//
//   RULE:^CN=(.*?),OU=Services$/$1/L, DEFAULT
import type { EarlierSubjects } from '@actorlog/io-interfaces'
import { earlierAttributeIn, earlierSpellingsOf } from './earlier-spelling.ts'
import type { EarlierPrincipal } from './principal.ts'

const LENGTH_MAX = 64 * 1024
const RULE = /\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?)\/?)\s*(?:,|$)/y
/** An escape, or a character class. */
const PATTERN_PART = /\\.|\[\^?\]?(?:\\.|[^\\\]])*\]/g
/** JavaScript takes these, but reads them otherwise than Java: `\p{Alpha}`, `\Q`, `\x{41}`, `[a[b]]`, `[a&&b]`. */
const JAVA_ONLY = /^\\[aeAEGhHNpPQRvVXzZ]$|^\[\^?\]|^\[.*(?:\[|&&)/
const REPLACEMENT_PART = /\\(.)|\$\{(\w+)\}|\$(\d+)|\$/g

/** The user name for a subject; undefined if no rule applies. */
export interface PrincipalMapper {
  (subject: string): string | undefined
  /** What earlier releases made of the same certificate. */
  earlier(subject: string, earlierSubjects: EarlierSubjects): EarlierPrincipal[]
  /** An attribute that a pattern looks for, but that subjects had only before 0.2.0. */
  readonly earlierAttribute: string | undefined
}

interface Rule {
  applies(subject: string): boolean
  nameOf(subject: string): string
  /** Builds before 0.2.0 replaced the whole subject once, where Java replaces every match. */
  earlierNameOf(subject: string): string
}

const DEFAULT_RULE: Rule = { applies: () => true, nameOf: (it) => it, earlierNameOf: (it) => it }

/** The mapper of these rules, or what is wrong with them. */
export function parsePrincipalRules(text: string): PrincipalMapper | { readonly fault: string } {
  if (text.length > LENGTH_MAX) return { fault: 'the rules are longer than 64 KiB' }
  const source = text.trim() || 'DEFAULT'
  const rules: Rule[] = []
  let earlierAttribute: string | undefined
  for (let at = 0; at < source.length; at = RULE.lastIndex) {
    RULE.lastIndex = at
    const found = RULE.exec(source)
    const which = `rule ${rules.length + 1}`
    if (found === null) {
      return { fault: `${which} is neither DEFAULT nor RULE:pattern/replacement/[L|U]` }
    }
    const [, pattern, replacement = '', letterCase = ''] = found
    const rule = pattern === undefined ? DEFAULT_RULE : ruleOf(pattern, replacement, letterCase)
    if (typeof rule === 'string') return { fault: `the pattern of ${which} ${rule}` }
    rules.push(rule)
    earlierAttribute ??= earlierAttributeIn(pattern ?? '')
  }
  const ruleFor = (subject: string): Rule | undefined => rules.find((it) => it.applies(subject))
  const nameOf = (subject: string): string | undefined => ruleFor(subject)?.nameOf(subject)
  const opensslSpellings = (subject: string, openssl: string): EarlierPrincipal[] => {
    const rule = ruleFor(openssl)
    if (rule === undefined) return earlierSpellingsOf(`User:${nameOf(subject) ?? ''}`)
    // What another rule makes of the subject is another user, whose rights Kafka would not give.
    const grants = rule === ruleFor(subject)
    return [{ principal: `User:${rule.earlierNameOf(openssl)}`, grants }]
  }
  const earlier: PrincipalMapper['earlier'] = (subject, { openssl, java17 }) => {
    const spellings = opensslSpellings(subject, openssl)
    const garbled = java17 === subject ? undefined : nameOf(java17)
    if (garbled === undefined) return spellings
    // Several names share one garbled spelling, so only its denials count.
    const denied = [{ principal: `User:${garbled}` }, ...opensslSpellings(java17, openssl)]
    return [...spellings, ...denied.map(({ principal }) => ({ principal, grants: false }))]
  }
  return Object.assign(nameOf, { earlier, earlierAttribute })
}

/** The rule, or what is wrong with its pattern. */
function ruleOf(pattern: string, replacement: string, letterCase: string): Rule | string {
  // Java writes flags into the pattern.
  const flags = pattern.startsWith('(?i)') ? 'i' : ''
  const source = pattern.slice(flags === '' ? 0 : 4)
  const foreign = javaOnlyPartOf(source)
  if (foreign !== undefined) return `has ${foreign}, which only Java's regular expressions know`
  let anywhere: RegExp
  try {
    anywhere = new RegExp(source, `${flags}g`)
  } catch {
    return 'is not a regular expression'
  }
  const whole = new RegExp(`^(?:${source})$`, flags)
  const groups = new RegExp(`${source}|`).exec('')
  const isMissing = ([text, , name, digits]: RegExpMatchArray): boolean =>
    text === '$' ||
    (name !== undefined && !(name in (groups?.groups ?? {}))) ||
    (groups?.length === 1 && Number(digits?.[0]) > 0)
  const [missing] = [...replacement.matchAll(REPLACEMENT_PART)].find(isMissing) ?? []
  if (missing !== undefined) return `has no group for the ${missing} of its replacement`
  const replaced = (subject: string, matches: Iterable<RegExpExecArray>): string => {
    let [name, end] = ['', 0]
    for (const match of matches) {
      name += subject.slice(end, match.index) + expanded(replacement, match)
      end = match.index + match[0].length
    }
    name += subject.slice(end)
    if (letterCase === '') return name
    return letterCase === 'L' ? name.toLowerCase() : name.toUpperCase()
  }
  return {
    applies: (subject) => whole.test(subject),
    nameOf: (subject) => replaced(subject, subject.matchAll(anywhere)),
    earlierNameOf: (subject) => replaced(subject, subject.matchAll(new RegExp(whole, `${flags}g`))),
  }
}

function javaOnlyPartOf(pattern: string): string | undefined {
  const parts = pattern.match(PATTERN_PART) ?? []
  const escapes = pattern.match(/\\x\{|\\./g) ?? []
  return (
    escapes.find((it) => it === '\\x{' || JAVA_ONLY.test(it)) ??
    parts.find((it) => JAVA_ONLY.test(it.replace(/\\./g, '_')))
  )
}

/** A number takes as many digits as name a group; one that names none stays as it is. */
function expanded(replacement: string, match: RegExpExecArray): string {
  return replacement.replace(
    REPLACEMENT_PART,
    (text, escaped: string | undefined, name: string | undefined, digits = '') => {
      if (escaped !== undefined) return escaped
      if (name !== undefined) return match.groups?.[name] ?? ''
      for (let length = digits.length; length > 0; length--) {
        const group = Number(digits.slice(0, length))
        if (group < match.length) return (match[group] ?? '') + digits.slice(length)
      }
      return text
    },
  )
}
