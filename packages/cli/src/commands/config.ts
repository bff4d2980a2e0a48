// `actorlog config`: the settings of brokers, topics and groups; of all brokers without -t, -g or --broker.

import type { Admin, ConfigChange, ConfigResource } from '@actorlog/client'
import { changesOf, readBack } from '@actorlog/operations'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { runningClusters } from '../control/run-file.ts'
import { command, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import { type DeclaredHarm, harmOfSettings } from '../harm.ts'
import type { Io } from '../io.ts'
import { showSettings } from '../output/settings-table.ts'
import { warner } from '../output/warning.ts'
import { withClient } from '../session.ts'
import { supportsKafka44 } from './supports-kafka-4.4.ts'

type Options = Record<string, unknown>

export function configCommand(io: Io): Command {
  return withGlobals(command('config', 'settings of brokers, topics and groups: get, set'))
    .action(() => {
      throw usageError('config needs get or set', 'actorlog config get', 'actorlog config --help')
    })
    .addCommand(getCommand(io))
    .addCommand(setCommand(io))
}

function getCommand(io: Io): Command {
  return ownedSettings(command('get', 'show settings, and where each one comes from'))
    .argument('[key...]', 'default: settings that were changed')
    .option('--all', 'include defaults')
    .option('--origin', 'also name the flag, variable or file that a local cluster has it from')
    .action(async (names: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const timeout = globals.timeoutMs
      await withClient(io, globals, async ({ admin }) => {
        const owner = ownerOf(options)
        // The defaults of all brokers list only what was set explicitly, so the effective settings are read from any
        // one broker.
        const resource =
          owner.name === '' ? { ...owner, name: String(await anyBroker(admin, timeout)) } : owner
        const settings = await admin.describeConfigs(resource, { timeout })
        const origins = options['origin'] === true ? await originsOf(io, admin, timeout) : undefined
        await showSettings(io, globals, settings, { names, all: options['all'] === true, origins })
      })
    })
}

/** Only a cluster that was started on this machine has told where its settings are from. */
async function originsOf(
  io: Io,
  admin: Admin,
  timeout: number,
): Promise<Readonly<Record<string, string>>> {
  const { clusterId } = await admin.describeCluster({ timeout })
  const running = await runningClusters(io.env)
  return running.find((each) => each.clusterId === clusterId)?.origins ?? {}
}

async function anyBroker(
  admin: { describeCluster(options: object): Promise<{ brokers: readonly { id: number }[] }> },
  timeout: number,
): Promise<number> {
  const { brokers } = await admin.describeCluster({ timeout })
  return brokers[0]?.id ?? 0
}

function setCommand(io: Io): Command {
  const harm: DeclaredHarm = (options, words) => harmOfSettings([...words, ...options['delete']])
  return ownedSettings(command('set', 'change settings of the running cluster', harm))
    .argument('[key=value...]')
    .option('--delete <key>', 'reset to the default (repeatable)', repeated, [])
    .option('-d, --dry-run', 'validate only')
    .action(async (words: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const timeout = globals.timeoutMs
      const resource = ownerOf(options)
      const changes = await changesOf(resource.type, words, options['delete'])
      if (changes.length === 0) throw usageError('nothing to set: use key=value or --delete KEY')
      const validateOnly = options['dryRun'] === true
      await withClient(io, globals, async ({ admin }, cutoff) => {
        if (resource.type === 'broker') await expectKnownToBrokers(admin, changes, timeout)
        await admin.alterConfigs(resource, changes, { timeout, validateOnly })
        if (validateOnly) return
        const names = changes.map(({ name }) => name)
        const wait = { warn: warner(io, globals), remainingMs: cutoff.remainingMs }
        const settings = await readBack(admin, { type: 'settings', resource, changes }, wait)
        if (settings === undefined) return
        // A deleted default is no longer listed.
        const left = names.filter((name) => settings.some((setting) => setting.name === name))
        if (left.length > 0) await showSettings(io, globals, settings, { names: left, all: true })
      })
    })
}

/** Brokers store a name that they do not know, as the setting of a plug-in. */
async function expectKnownToBrokers(
  admin: Admin,
  changes: readonly ConfigChange[],
  timeout: number,
): Promise<void> {
  const { BROKER_KEYS } = await import('@actorlog/config')
  const [fault] = changes.flatMap(({ name, operation }) =>
    operation === 'set' && BROKER_KEYS.needsKafka44(name) ? BROKER_KEYS.fault(name, '') : [],
  )
  if (fault !== undefined && !(await supportsKafka44(admin, { timeout }))) throw usageError(fault)
}

function ownedSettings(to: Command): Command {
  return withGlobals(to)
    .option('-t, --topic <topic>', 'settings of this topic')
    .option('-g, --group <group>', 'settings of this group')
    .option('--broker <id>', 'settings of this broker; default: all brokers')
}

function ownerOf(
  options: Options,
): ConfigResource & { readonly type: 'topic' | 'broker' | 'group' } {
  const owners = (['topic', 'group', 'broker'] as const).filter(
    (type) => options[type] !== undefined,
  )
  if (owners.length > 1) throw usageError(`--${owners.join(' and --')} cannot be combined`)
  const type = owners[0] ?? 'broker'
  const name = (options[type] as string | undefined) ?? ''
  if (type === 'broker' && name !== '') wholeNumber(name, '--broker', { min: 0 })
  return { type, name }
}
