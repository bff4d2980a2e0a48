// Which of the main thread's Node options the workers of a system need, to load the same source files.

const INHERITED =
  /^--(experimental-(strip|transform)-types|no-(experimental-)?strip-types|enable-source-maps|no-warnings|preserve-symlinks|(disable-warning|conditions)=.*)$/
const PRELOAD = /^(?:--import|--require|-r)(?:=(?<module>.*))?$/
const TSX = /(^|=)(tsx(\/(esm|cjs))?|(?<loader>\S*\/tsx\/dist\/\S+))$/

/** The options for the workers, and a file URL from which tsx can be resolved if this thread runs under it. */
export function inheritedOptions(withPreloads: boolean): {
  execArgv: string[]
  tsx: string | undefined
} {
  const options = [...wordsOf(process.env['NODE_OPTIONS'] ?? ''), ...process.execArgv]
  const execArgv = options.flatMap((option, index) => {
    if (option === '--conditions' || option === '-C') return [`--conditions=${options[index + 1]}`]
    return INHERITED.test(option) ? [option] : []
  })
  const match = options.map((option) => TSX.exec(option)).findLast((each) => each !== null)
  // createRequire takes a path as well as a URL; only the folder matters.
  const tsx = match
    ? (match.groups?.['loader']?.replace(/^--\w+=/, '') ?? `${process.cwd()}/`)
    : undefined
  return { execArgv: withPreloads ? [...execArgv, ...preloadsIn(options)] : execArgv, tsx }
}

/** As Node splits NODE_OPTIONS: double quotes keep spaces, and within them a backslash escapes. */
function wordsOf(text: string): string[] {
  const words = text.match(/(?:[^\s"]|"(?:\\.|[^"\\])*")+/g) ?? []
  return words.map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replace(/\\(.)/g, '$1')),
  )
}

/** Without tsx, which a worker registers in its own way. */
function preloadsIn(options: readonly string[]): string[] {
  return options.flatMap((option, index, all) => {
    const match = PRELOAD.exec(option)
    const module = match && (match.groups?.['module'] ?? all[index + 1])
    if (!module || TSX.test(module)) return []
    return `${option.startsWith('--import') ? '--import' : '--require'}=${module}`
  })
}
