// What a command can do to a cluster that is not its user's to change. Each command declares it, and
// `project/ownership.ts` keeps such commands from the clusters of other checkouts.

import type { Command, OptionValues } from 'commander'

export type Harm =
  /** Ends brokers, or keeps them from serving. */
  | 'disrupts'
  /** Ends the cluster, which loses its data if it is in memory. */
  | 'stops'
  /** Can lose records, topics, offsets, users, schemas or settings. */
  | 'deletes'

/** A function, if the harm depends on the options or the arguments. */
export type DeclaredHarm =
  Harm | ((options: OptionValues, words: readonly string[]) => Harm | undefined)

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

/** The harm of changing these settings. A new retention, for example, deletes records. */
export function harmOfSettings(changes: readonly string[]): Harm | undefined {
  return changes.length === 0 ? undefined : 'deletes'
}
