// `actorlog feature`: the feature levels of a cluster. A directory keeps its levels when the software is upgraded;
// `feature upgrade` raises them to those of a new cluster.

import type { FeatureDescription } from '@actorlog/client'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { withClient } from '../session.ts'

export function featureCommand(io: Io): Command {
  const feature = withGlobals(command('feature', 'feature levels of the cluster: list, upgrade'))
  feature.action((options: Record<string, unknown>) => list(io, globalsOf(options)))
  const listing = withGlobals(command('list', 'show each level, and the supported range')).action(
    (_own: object, its: Command) => list(io, globalsOf(its.optsWithGlobals())),
  )
  const upgrading = withGlobals(
    command('upgrade', 'enable features; by default those of a new cluster', 'disrupts'),
  )
    .argument('[feature=level...]', 'only these, such as group.version=1')
    .option('-d, --dry-run', 'validate only')
    .action((words: string[], _own: object, its: Command) => {
      const options = its.optsWithGlobals()
      return upgrade(io, globalsOf(options), words.map(levelOf), options['dryRun'] === true)
    })
  return feature.addCommand(listing).addCommand(upgrading)
}

async function list(io: Io, globals: Globals): Promise<void> {
  await withClient(io, globals, async ({ admin }) => {
    const features = await admin.describeFeatures({ timeout: globals.timeoutMs })
    if (globals.json) {
      for (const each of features) io.stdout.write(jsonLine(each))
      return
    }
    const rows = features.map(({ name, level, minLevel, maxLevel }) => [
      name,
      level,
      `${minLevel}-${maxLevel}`,
    ])
    io.stdout.write(table(['FEATURE', 'LEVEL', 'SUPPORTED'], rows, io.stdout.columns))
  })
}

async function upgrade(
  io: Io,
  globals: Globals,
  named: readonly (readonly [string, number])[],
  validateOnly: boolean,
): Promise<void> {
  await withClient(io, globals, async ({ admin }) => {
    const timeout = globals.timeoutMs
    const features = await admin.describeFeatures({ timeout })
    const wanted = named.length > 0 ? named : await levelsOfNewCluster(features)
    const changes = wanted.flatMap(([name, to]) => {
      const from = features.find((each) => each.name === name)?.level
      if (from === undefined) throw usageError(`unknown feature '${name}'`, 'actorlog feature list')
      return from === to ? [] : [{ name, from, to }]
    })
    const levels = Object.fromEntries(changes.map(({ name, to }) => [name, to]))
    await admin.upgradeFeatures(levels, { timeout, validateOnly })
    if (globals.json) {
      for (const change of changes) io.stdout.write(jsonLine(change))
    } else if (changes.length > 0) {
      const rows = changes.map(({ name, from, to }) => [name, from, to])
      io.stdout.write(table(['FEATURE', 'FROM', 'TO'], rows, io.stdout.columns))
    }
    if (globals.quiet) return
    if (changes.length === 0) io.stderr.write('nothing to upgrade\n')
    else if (validateOnly) io.stderr.write('nothing changed yet\n')
  })
}

/**
 * As far as the cluster supports them, which for ours is as far as its Kafka version; no level is lowered. Apache Kafka
 * is not raised beyond 4.3 unless the levels are named, since there is no way back from those of 4.4.
 */
async function levelsOfNewCluster(
  features: readonly FeatureDescription[],
): Promise<[string, number][]> {
  const { bootstrapLevels } = await import('@actorlog/metadata')
  const goals = new Map(bootstrapLevels(isActorlog(features) ? '4.4' : '4.3'))
  return features.map(({ name, level, maxLevel }) => {
    return [name, Math.max(level, Math.min(goals.get(name) ?? 0, maxLevel))]
  })
}

/** Every Apache Kafka since 3.9 lists kraft.version, and actorlog does not. */
function isActorlog(features: readonly FeatureDescription[]): boolean {
  return !features.some(({ name }) => name === 'kraft.version')
}

function levelOf(word: string): [string, number] {
  const [, name, typed] = /^([^=]+)=(.+)$/.exec(word) ?? []
  const level = wholeNumber(typed, name ?? word, { min: 0 })
  if (name !== undefined && level !== undefined) return [name, level]
  throw usageError(`invalid level '${word}': expected feature=level`, 'actorlog feature list')
}
