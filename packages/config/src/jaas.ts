// Java's login configuration: the value of `sasl.jaas.config`, `LoginModule required name="value" …;`, and the files
// that have such entries in named sections. A fault never quotes the text, which has passwords in it.

const LENGTH_MAX = 1024 * 1024
const controlFlags = new Set(['required', 'requisite', 'sufficient', 'optional'])
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}

/** One login module and its options. */
export interface JaasEntry {
  readonly module: string
  readonly options: ReadonlyMap<string, string>
}

interface Token {
  readonly text: string
  readonly isSign: boolean
  readonly offset: number
}

interface Fault {
  readonly fault: string
  readonly offset: number | undefined
}

/** The entry, or what is wrong with it. */
export function parseJaas(text: string): JaasEntry | { readonly fault: string } {
  const tokens = tokensOf(text, '=;')
  const found = 'fault' in tokens ? tokens : entryAt(tokens, 0)
  if ('fault' in found) return { fault: found.fault }
  return found.isLast ? found.entry : { fault: 'it must have only one login module' }
}

/** The entries of each section of a file, or what is wrong with it, and in which line. */
export function parseJaasFile(text: string): Map<string, JaasEntry[]> | { readonly fault: string } {
  const tokens = tokensOf(text, '=;{}')
  const found = 'fault' in tokens ? tokens : sectionsOf(tokens)
  if (!('fault' in found)) return found
  return {
    fault: `line ${text.slice(0, found.offset).trimEnd().split('\n').length}: ${found.fault}`,
  }
}

/** The text that `parseJaas` reads as this entry. */
export function formatJaas({ module, options }: JaasEntry): string {
  const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`
  const pairs = Array.from(options, ([name, value]) => ` ${quoted(name)}=${quoted(value)}`)
  return `${module} required${pairs.join('')};`
}

function sectionsOf(tokens: readonly Token[]): Map<string, JaasEntry[]> | Fault {
  const sections = new Map<string, JaasEntry[]>()
  for (let at = 0; at < tokens.length; at += 2) {
    const name = tokens[at]
    if (name?.isSign !== false || !isSign(tokens[at + 1], '{'))
      return faultAt(name, 'a section must begin with its name and {')
    if (sections.has(name.text)) return faultAt(name, 'this section is there twice')
    const entries: JaasEntry[] = []
    for (at += 2; at < tokens.length && !isSign(tokens[at], '}');) {
      const found = entryAt(tokens, at)
      if ('fault' in found) return found
      entries.push(found.entry)
      at = found.next
    }
    if (!isSign(tokens[at + 1], ';')) return faultAt(tokens[at], 'a section must end with };')
    sections.set(name.text, entries)
  }
  return sections
}

function entryAt(
  tokens: readonly Token[],
  first: number,
): { readonly entry: JaasEntry; readonly next: number; readonly isLast: boolean } | Fault {
  const [module, flag] = [tokens[first], tokens[first + 1]]
  if (module === undefined || module.isSign || !controlFlags.has(flag?.text.toLowerCase() ?? '')) {
    return faultAt(module, "it must begin with a login module's class and the word required")
  }
  const options = new Map<string, string>()
  let at = first + 2
  for (; at < tokens.length && !isSign(tokens[at], '}'); at += 3) {
    const [name, value] = [tokens[at], tokens[at + 2]]
    if (isSign(name, ';')) {
      const next = at + 1
      return { entry: { module: module.text, options }, next, isLast: next === tokens.length }
    }
    if (name?.isSign !== false || !isSign(tokens[at + 1], '=') || value?.isSign !== false)
      return faultAt(name, `option ${options.size + 1} does not have the form name="value"`)
    options.set(name.text, value.text)
  }
  return faultAt(tokens[at - 1], 'it must end with a semicolon')
}

function isSign(token: Token | undefined, sign: string): boolean {
  return token?.isSign === true && token.text === sign
}

function faultAt(token: Token | undefined, fault: string): Fault {
  return { fault, offset: token && token.offset + 1 }
}

function tokensOf(text: string, signs: string): Token[] | Fault {
  if (text.length > LENGTH_MAX) return { fault: 'it is longer than 1 MiB', offset: 0 }
  const tokens: Token[] = []
  const rest = new RegExp(`[^\\s"'${signs}]*`, 'y')
  for (let at = 0; at < text.length; at++) {
    const [first, offset] = [text.charAt(at), at]
    if (first.trim() === '') continue
    if (text.startsWith('//', at)) {
      while (at < text.length && text.charAt(at) !== '\n') at++
    } else if (text.startsWith('/*', at)) {
      at = text.indexOf('*/', at + 2) + 1
      if (at === 0) return { fault: 'a comment is not closed', offset: offset + 1 }
    } else if (first === '"' || first === "'") {
      for (at++; text.charAt(at) !== first; at += text.charAt(at) === '\\' ? 2 : 1) {
        if (at >= text.length) return { fault: 'a quote is not closed', offset: offset + 1 }
      }
      tokens.push({ text: unescaped(text.slice(offset + 1, at)), isSign: false, offset })
    } else if (first === '#' && tokens.at(-1)?.text !== '=') {
      return { fault: 'a comment begins with //, not with #', offset: offset + 1 }
    } else if (signs.includes(first)) {
      tokens.push({ text: first, isSign: true, offset })
    } else {
      rest.lastIndex = at
      const word = rest.exec(text)?.[0] ?? first
      tokens.push({ text: word, isSign: false, offset })
      at += word.length - 1
    }
  }
  return tokens
}

/** The escapes of Java's StreamTokenizer. */
function unescaped(quoted: string): string {
  return quoted.replace(/\\(?:([0-3][0-7]{2}|[0-7]{1,2})|(.))/gs, (_, octal, other: string) =>
    octal ? String.fromCharCode(Number.parseInt(octal, 8)) : (ESCAPES[other] ?? other),
  )
}
