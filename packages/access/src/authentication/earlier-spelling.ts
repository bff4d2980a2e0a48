// The earlier spelling of a principal where only its text is known: the owner of a delegation token, a group's
// subscriber, the subject of `acl check`. Builds before 0.2.0 wrote the subject of a certificate as OpenSSL does.
import type { EarlierPrincipal } from './principal.ts'

/** OpenSSL's names for the attributes of a subject that Java writes as object ids. */
const NAMES: Readonly<Record<string, string>> = {
  '2.5.4.4': 'SN',
  '2.5.4.5': 'serialNumber',
  '2.5.4.12': 'title',
  '2.5.4.13': 'description',
  '2.5.4.15': 'businessCategory',
  '2.5.4.16': 'postalAddress',
  '2.5.4.17': 'postalCode',
  '2.5.4.18': 'postOfficeBox',
  '2.5.4.20': 'telephoneNumber',
  '2.5.4.41': 'name',
  '2.5.4.42': 'GN',
  '2.5.4.43': 'initials',
  '2.5.4.44': 'generationQualifier',
  '2.5.4.45': 'x500UniqueIdentifier',
  '2.5.4.46': 'dnQualifier',
  '2.5.4.65': 'pseudonym',
  '2.5.4.72': 'role',
  '2.5.4.97': 'organizationIdentifier',
  '0.9.2342.19200300.100.1.3': 'mail',
  '1.2.840.113549.1.9.2': 'unstructuredName',
  '1.2.840.113549.1.9.8': 'unstructuredAddress',
  '1.3.6.1.4.1.311.60.2.1.1': 'jurisdictionL',
  '1.3.6.1.4.1.311.60.2.1.2': 'jurisdictionST',
  '1.3.6.1.4.1.311.60.2.1.3': 'jurisdictionC',
}
const EMAIL = '1.2.840.113549.1.9.1'
const EARLIER_ATTRIBUTE = new RegExp(`\\b(${['street', ...Object.values(NAMES)].join('|')})=`)
const SUBJECT = /^[\w.]+=/
const MAY_DIFFER = /=#|\\|STREET=/
/** An escape, the street, or an attribute in DER with its type and length. */
const PART = /\\(00|.)|\bSTREET=|(\d+(?:\.\d+)+)=#\w\w(?:81\w\w|82\w{4}|\w\w)((?:[\da-f]{2})*)/gi

/** Empty for most principals, whose spelling has not changed. */
export function earlierSpellingsOf(principal: string): EarlierPrincipal[] {
  if (!principal.startsWith('User:') || !MAY_DIFFER.test(principal)) return []
  const name = principal.slice('User:'.length)
  const earlier = name.replace(
    PART,
    (text, escaped: string | undefined, id: string | undefined, hex: string, at: number) => {
      if (escaped === '00') return ''
      const startsValue = at === 0 || /[^\\]=$/.test(name.slice(Math.max(0, at - 2), at))
      if (escaped === '=' || (escaped === '#' && !startsValue)) return escaped
      if (escaped !== undefined || id === EMAIL) return text
      return id === undefined ? 'street=' : `${NAMES[id] ?? id}=${textOf(hex)}`
    },
  )
  // A mapping rule may have changed the case of the whole subject.
  const isLower = /\bcn=/.test(name) && name === name.toLowerCase()
  // The text may also be the name from a password or token, and without its `\00` that of another user.
  const grants = SUBJECT.test(name) && !name.includes('\\00')
  return [{ principal: `User:${isLower ? earlier.toLowerCase() : earlier}`, grants }]
}

/** The first attribute in the text that only the earlier spelling has. */
export function earlierAttributeIn(text: string): string | undefined {
  return EARLIER_ATTRIBUTE.exec(text)?.[1]
}

function textOf(hex: string): string {
  const bytes = Uint8Array.from(hex.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))
  return new TextDecoder().decode(bytes).replace(/[,+<>;"\\]|^[ #]| $/g, '\\$&')
}
