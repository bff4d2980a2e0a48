// Which of the main thread's Node options the workers of a system need, to load the same source files.

const INHERITED =
  /^--(experimental-(strip|transform)-types|no-(experimental-)?strip-types|enable-source-maps|no-warnings|preserve-symlinks|(disable-warning|conditions)=.*)$/
const TSX = /(^|=)(tsx(\/(esm|cjs))?|(?<loader>\S*\/tsx\/dist\/\S+))$/

/** The options for the workers, and a file URL from which tsx can be resolved if this thread runs under it. */
export function inheritedOptions(): { execArgv: string[]; tsx: string | undefined } {
  const options = [...(process.env['NODE_OPTIONS'] ?? '').split(/\s+/), ...process.execArgv]
  const execArgv = options.flatMap((option, index) => {
    if (option === '--conditions' || option === '-C') return [`--conditions=${options[index + 1]}`]
    return INHERITED.test(option) ? [option] : []
  })
  const match = options.map((option) => TSX.exec(option)).findLast((each) => each !== null)
  // createRequire takes a path as well as a URL; only the folder matters.
  const tsx = match
    ? (match.groups?.['loader']?.replace(/^--\w+=/, '') ?? `${process.cwd()}/`)
    : undefined
  return { execArgv, tsx }
}
