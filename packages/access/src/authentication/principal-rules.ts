// `ssl.principal.mapping.rules`: turns the subject of a client certificate into a user name.
//
//   RULE:^CN=(.*?),OU=Services$/$1/L, DEFAULT

const LENGTH_MAX = 64 * 1024
const RULE = /\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?)\/?)\s*(?:,|$)/y

/** The user name for a subject; undefined if no rule applies. */
export type PrincipalMapper = (subject: string) => string | undefined

/** The mapper of these rules, or what is wrong with them. */
export function parsePrincipalRules(text: string): PrincipalMapper | { readonly fault: string } {
  if (text.length > LENGTH_MAX) return { fault: 'the rules are longer than 64 KiB' }
  const source = text.trim() || 'DEFAULT'
  const rules: PrincipalMapper[] = []
  for (let at = 0; at < source.length; at = RULE.lastIndex) {
    RULE.lastIndex = at
    const found = RULE.exec(source)
    const which = `rule ${rules.length + 1}`
    if (found === null) {
      return { fault: `${which} is neither DEFAULT nor RULE:pattern/replacement/[L|U]` }
    }
    const [, pattern, replacement = '', letterCase = ''] = found
    try {
      rules.push(pattern === undefined ? (it) => it : ruleOf(pattern, replacement, letterCase))
    } catch {
      return { fault: `the pattern of ${which} is not a regular expression` }
    }
  }
  return (subject) => {
    for (const rule of rules) {
      const name = rule(subject)
      if (name !== undefined) return name
    }
    return undefined
  }
}

function ruleOf(pattern: string, replacement: string, letterCase: string): PrincipalMapper {
  // Java writes flags into the pattern.
  const ignoresCase = pattern.startsWith('(?i)')
  const whole = new RegExp(`^(?:${pattern.slice(ignoresCase ? 4 : 0)})$`, ignoresCase ? 'i' : '')
  return (subject) => {
    const groups = whole.exec(subject)
    if (groups === null) return undefined
    const name = replacement.replace(/\\(.)|\$(\d)/g, (text, escaped?: string, digit?: string) => {
      return escaped ?? (Number(digit) < groups.length ? (groups[Number(digit)] ?? '') : text)
    })
    if (letterCase === '') return name
    return letterCase === 'L' ? name.toLowerCase() : name.toUpperCase()
  }
}
