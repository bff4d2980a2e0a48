// Finds a known password in a text, however a program has escaped its characters.

/** Of a longer password, only so many characters are looked for where a text is cut short. */
const CUT_LENGTH_MAX = 100
const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;|""',
  "'": "&apos;|''|'\\\\''",
  ' ': '\\+',
}
/** `password=`, or `"password": "` as settings are printed. */
const NAMED = String.raw`(?:[Pp]assword|PASSWORD|[Pp]asswd|[Pp]wd|PWD)\\?['"]?\s*[=:]\s*\\?['"]?`

/** Matches the password wherever it stands. */
export function passwordPattern(password: string): RegExp {
  return new RegExp([...password].map(characterForms).join(''), 'g')
}

/** Matches the password where the text around it says that it is one, which also makes a short password certain. */
export function placedPasswordPattern(password: string, user = ''): RegExp {
  const whole = passwordPattern(password).source
  return new RegExp(String.raw`${behindName(user)}${whole}(?!\w)|(?<=:)${whole}(?=@)`, 'g')
}

/** Matches a beginning of the password in such a place, if the line or a quotation ends with it. */
export function cutPasswordPattern(password: string, user = ''): RegExp {
  const [first, ...rest] = [...password].slice(0, CUT_LENGTH_MAX).map(characterForms)
  const begun = `${first}${rest.reduceRight((tail, form) => `(?:${form}${tail})?`, '')}`
  return new RegExp(String.raw`${behindName(user)}${begun}(?=$|['"…]|\.\.\.)`, 'gm')
}

function behindName(user: string): string {
  return `(?<=${NAMED}|//${[...user].map(characterForms).join('')}:)`
}

/** The character as it is, behind backslashes, and as URLs, JSON, Python and HTML write it. */
function characterForms(character: string): string {
  if (/^[A-Za-z\d]$/.test(character)) return character
  const hex = (number: number, digits: number): string =>
    number
      .toString(16)
      .padStart(digits, '0')
      .replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`)
  const units = character.split('').map((unit) => unit.charCodeAt(0))
  const bytes = [...new TextEncoder().encode(character)]
  const literal = units.map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`).join('')
  const forms = [
    bytes.map((byte) => `%${hex(byte, 2)}`).join(''),
    bytes.map((byte) => `\\\\x${hex(byte, 2)}`).join(''),
    units.map((unit) => `\\\\{1,2}u${hex(unit, 4)}`).join(''),
    `&#${character.codePointAt(0)};`,
    ENTITIES[character] ?? [],
    `\\\\{0,3}${literal}`,
  ]
  return `(?:${forms.flat().join('|')})`
}
