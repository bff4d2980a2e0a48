// What a command can do to a cluster that is not its user's to change. Each command declares it, and
// `project/ownership.ts` keeps such commands from the clusters of other checkouts.

import type { Command, OptionValues } from 'commander'

export type Harm =
  /** Ends brokers, or keeps them from serving. */
  | 'disrupts'
  /** Ends the cluster, which loses its data if it is in memory. */
  | 'stops'
  /** Can lose what the command names, other than a topic: offsets, users, schemas or settings. */
  | 'deletes'
  /** Can lose records of the topics with these names or patterns. */
  | { readonly topics: readonly (string | Pick<RegExp, 'test'>)[] }
  /** Can lose records of any topic. */
  | 'empties'

/** A function, if the harm depends on the options or the arguments. */
export type DeclaredHarm =
  | Harm
  | ((options: OptionValues, words: readonly string[]) => Harm | undefined)

const declared = new WeakMap<Command, DeclaredHarm>()

export function declareHarm(command: Command, harm: DeclaredHarm | undefined): Command {
  if (harm !== undefined) declared.set(command, harm)
  return command
}

/** For a command whose words are parsed. */
export function harmOf(command: Command | undefined): Harm | undefined {
  if (command === undefined) return undefined
  const options = command.optsWithGlobals()
  if (options['dryRun'] === true) return undefined
  const harm = declared.get(command)
  return typeof harm === 'function' ? harm(options, command.args) : harm
}

/** `folder` is the cluster's data directory; undefined if the cluster is in memory. */
export function losesData(harm: Harm, folder: string | undefined): boolean {
  return harm === 'stops' ? folder === undefined : harm !== 'disrupts'
}

/** Whether this setting of a topic or a broker decides which records are deleted. */
export function isRetentionSetting(name: string): boolean {
  return /^(log\.)?(retention\.(ms|minutes|hours|bytes)|cleanup\.policy)$/.test(name)
}

/**
 * The harm of `changes`, each `key=value` or a key that returns to its default. Without `topics`, they are changes of
 * brokers or groups.
 */
export function harmOfSettings(
  changes: readonly string[],
  topics: readonly string[] | undefined,
): Harm | undefined {
  if (changes.length === 0) return undefined
  // A word may have several settings, with commas between them.
  const words = changes.flatMap((change) => change.split(/[\s,=]+/))
  if (!words.some(isRetentionSetting)) return 'deletes'
  return topics === undefined ? 'empties' : { topics }
}
