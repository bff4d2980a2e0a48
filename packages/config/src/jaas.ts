// The value of `sasl.jaas.config`: `LoginModule required name="value" …;`

const LENGTH_MAX = 1024 * 1024
const controlFlags = new Set(['required', 'requisite', 'sufficient', 'optional'])

/** One login module and its options. */
export interface JaasEntry {
  readonly module: string
  readonly options: ReadonlyMap<string, string>
}

interface Token {
  readonly text: string
  readonly isSign: boolean
}

/** The entry, or what is wrong with it. A fault never quotes the text, which has passwords in it. */
export function parseJaas(text: string): JaasEntry | { readonly fault: string } {
  if (text.length > LENGTH_MAX) return { fault: 'it is longer than 1 MiB' }
  const tokens = tokensOf(text)
  if (tokens === undefined) return { fault: 'a quote is not closed' }
  const [module, flag] = tokens
  if (module === undefined || module.isSign || !controlFlags.has(flag?.text.toLowerCase() ?? '')) {
    return { fault: "it must begin with a login module's class and the word required" }
  }
  const options = new Map<string, string>()
  for (let at = 2; at < tokens.length; at += 3) {
    const [name, equals, value] = [tokens[at], tokens[at + 1], tokens[at + 2]]
    if (name?.isSign === true && name.text === ';') {
      if (equals === undefined) return { module: module.text, options }
      return { fault: 'it must have only one login module' }
    }
    if (
      name?.isSign !== false ||
      !equals?.isSign ||
      equals.text !== '=' ||
      value?.isSign !== false
    ) {
      return { fault: `option ${options.size + 1} does not have the form name="value"` }
    }
    options.set(name.text, value.text)
  }
  return { fault: 'it must end with a semicolon' }
}

function tokensOf(text: string): Token[] | undefined {
  const tokens: Token[] = []
  for (let at = 0; at < text.length; at++) {
    const first = text.charAt(at)
    if (first.trim() === '') continue
    if (first === '=' || first === ';') {
      tokens.push({ text: first, isSign: true })
      continue
    }
    let word = ''
    if (first === '"' || first === "'") {
      for (at++; text.charAt(at) !== first; at++) {
        if (at >= text.length) return undefined
        word += text.charAt(text.charAt(at) === '\\' ? ++at : at)
      }
    } else {
      word = first
      while (/[^\s=;"']/.test(text.charAt(at + 1))) word += text.charAt(++at)
    }
    tokens.push({ text: word, isSign: false })
  }
  return tokens
}
