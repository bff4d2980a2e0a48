// `actorlog topic alter` and `actorlog topic config`: adds partitions, changes settings, and shows them.

import { changesOf, readBack } from '@actorlog/operations'
import { alterTopic } from '@actorlog/operations/topics'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, globalsOf, repeated, wholeNumber, withGlobals } from '../globals.ts'
import { harmOfSettings } from '../harm.ts'
import type { Io } from '../io.ts'
import { eachOf } from '../output/outcomes.ts'
import { showSettings } from '../output/settings-table.ts'
import { warner } from '../output/warning.ts'
import { withClient } from '../session.ts'

type Options = Record<string, unknown>

export function topicAlterCommand(io: Io, exit: (code: number) => void): Command {
  return withGlobals(
    command(
      'alter',
      'add partitions, or change settings',
      (options) =>
        harmOfSettings(
          [options['topicConfig'], options['config'], options['deleteConfig']].flat(),
        ) ?? (options['partitions'] === undefined ? undefined : 'disrupts'),
    ),
  )
    .argument('<topic...>')
    .option('-p, --partitions <count>', 'new number of partitions; it cannot decrease')
    .option('-c, --topic-config <key=value>', 'topic setting (repeatable)', repeated, [])
    .option('--config <key=value>', 'same as --topic-config', repeated, [])
    .option('--delete-config <key>', 'reset to the default (repeatable)', repeated, [])
    .action(async (names: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const timeout = globals.timeoutMs
      const partitions = wholeNumber(options['partitions'], '-p', { min: 1 })
      const words = [...options['topicConfig'], ...options['config']]
      const changes = await changesOf('topic', words, options['deleteConfig'])
      if (partitions === undefined && changes.length === 0) {
        throw usageError('nothing to alter: use -p, -c or --delete-config')
      }
      await withClient(io, globals, ({ admin }) =>
        eachOf(io, exit, globals, { head: 'topic', names }, async (name) => {
          await alterTopic(admin, name, { changes, partitions }, { timeout })
          return 'OK'
        }),
      )
    })
}

export function topicConfigCommand(io: Io): Command {
  return withGlobals(
    command('config', "show or change a topic's settings", (options, words) =>
      harmOfSettings([...words.filter((it) => it.includes('=')), ...options['delete']]),
    ),
  )
    .argument('<topic>')
    .argument('[key=value...]', 'key=value changes a setting, key shows it')
    .option('--delete <key>', 'reset to the default (repeatable)', repeated, [])
    .option('--all', 'include defaults')
    .action(async (name: string, words: string[], _own: Options, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const timeout = globals.timeoutMs
      const sets = words.filter((word) => word.includes('='))
      const changes = await changesOf('topic', sets, options['delete'])
      await withClient(io, globals, async ({ admin }, cutoff) => {
        const resource = { type: 'topic', name } as const
        await alterTopic(admin, name, { changes }, { timeout })
        const wait = { warn: warner(io, globals), remainingMs: cutoff.remainingMs }
        const settings =
          changes.length === 0
            ? await admin.describeConfigs(resource, { timeout })
            : await readBack(admin, { type: 'settings', resource, changes }, wait)
        if (settings === undefined) return
        await showSettings(io, globals, settings, {
          names: words.filter((word) => !word.includes('=')),
          all: options['all'] === true,
        })
      })
    })
}
