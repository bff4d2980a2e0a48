// Reorders the command line for commander: options that every command accepts may also precede the command, as in
// `actorlog -b host:9092 topic list`.

/** Options that are followed by a value. */
const VALUED = new Set([
  '-b',
  '--brokers',
  '--bootstrap-server',
  '--name',
  '--timeout',
  '-X',
  '--command-property',
  '-F',
  '--command-config',
  '--user',
  '--password',
  '--sasl-mechanism',
  '--tls-ca',
])

/** Returns the command first, then its own arguments, then the options that preceded it. */
export function commandFirst(words: readonly string[]): string[] {
  let at = 0
  while (words[at]?.startsWith('-') === true) at += VALUED.has(words[at] as string) ? 2 : 1
  const [command, ...own] = words.slice(at)
  if (command === undefined) return [...words]
  // No options may follow `--`.
  const end = own.indexOf('--')
  return [command, ...own.toSpliced(end < 0 ? own.length : end, 0, ...words.slice(0, at))]
}
