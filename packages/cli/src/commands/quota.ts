// `actorlog quota`: limits on what users, client ids and addresses may ask of each broker.

import type { Quota, QuotaEntity } from '@actorlog/client'
import { closestName } from '@actorlog/config'
import { jsonLine } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, type Globals, globalsOf, repeated, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from '../output/table.ts'
import { withClient } from '../session.ts'

const parts: ReadonlyMap<string, keyof QuotaEntity> = new Map([
  ['user', 'user'],
  ['client-id', 'clientId'],
  ['ip', 'ip'],
])
const keys = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
  'connection_creation_rate',
]
const entityHelp =
  'user=NAME, client-id=NAME, ip=ADDRESS; without =NAME, the default for all of them'

export function quotaCommand(io: Io): Command {
  const describe = withGlobals(command('describe', 'list quotas'))
    .alias('list')
    .argument('[entity...]', entityHelp)
    .action((words: string[], _own: object, its: Command) =>
      list(io, globalsOf(its.optsWithGlobals()), words),
    )
  const alter = withGlobals(
    command('alter', 'set or delete quotas: user=app producer_byte_rate=1048576', 'disrupts'),
  )
    .alias('set')
    .argument('<word...>', `${entityHelp}. Then KEY=VALUE: ${keys.join(', ')}`)
    .option('--delete <key>', 'remove this limit (repeatable)', repeated, [])
    .option('-d, --dry-run', 'validate only')
    .action(async (words: string[], own: { delete: string[]; dryRun?: boolean }, its: Command) => {
      const globals = globalsOf(its.optsWithGlobals())
      const { entity, values } = quotaOf(words)
      const changes = {
        ...values,
        ...Object.fromEntries(own.delete.map((key) => [checkedKey(key), null])),
      }
      if (Object.keys(entity).length === 0 || Object.keys(changes).length === 0) {
        throw usageError(
          'quota alter needs an entity and a change',
          'actorlog quota alter user=app producer_byte_rate=1048576',
        )
      }
      const options = { timeout: globals.timeoutMs, validateOnly: own.dryRun === true }
      await withClient(io, globals, ({ admin }) => admin.alterQuotas(entity, changes, options))
      print(io, globals, [{ entity, values: changes }])
    })
  return withGlobals(command('quota', 'client quotas: describe, alter'))
    .action((options: Record<string, unknown>) => list(io, globalsOf(options), []))
    .addCommand(describe)
    .addCommand(alter)
}

async function list(io: Io, globals: Globals, words: readonly string[]): Promise<void> {
  const { entity, values } = quotaOf(words)
  if (Object.keys(values).length > 0)
    throw usageError('quota describe changes nothing', 'actorlog quota alter --help')
  const timeout = globals.timeoutMs
  print(
    io,
    globals,
    await withClient(io, globals, ({ admin }) => admin.listQuotas(entity, { timeout })),
  )
}

function quotaOf(words: readonly string[]): Quota {
  const entity: Partial<Record<keyof QuotaEntity, string | null>> = {}
  const values: Record<string, number> = {}
  for (const word of words) {
    const at = word.indexOf('=')
    const [name, value] = at < 0 ? [word, null] : [word.slice(0, at), word.slice(at + 1)]
    const part = parts.get(name)
    if (part !== undefined) entity[part] = value
    else if (checkedKey(name) && /^\d+(\.\d+)?$/.test(value ?? '')) values[name] = Number(value)
    else throw usageError(`${name} must be a number, not '${value ?? ''}'`)
  }
  return { entity, values }
}

function checkedKey(key: string): string {
  if (keys.includes(key)) return key
  const known = [...parts.keys(), ...keys]
  throw usageError(`unknown quota or entity '${key}'`, closestName(key, known) ?? known.join(', '))
}

function print(
  io: Io,
  globals: Globals,
  quotas: readonly {
    readonly entity: QuotaEntity
    readonly values: Readonly<Record<string, number | null>>
  }[],
): void {
  const rows = quotas.flatMap(({ entity, values }) => {
    const names = [...parts.values()].map((part) =>
      entity[part] === null ? '<default>' : (entity[part] ?? '-'),
    )
    return Object.entries(values).map(([key, value]) => [...names, key, value ?? 'deleted'])
  })
  const heads = ['USER', 'CLIENT-ID', 'IP', 'QUOTA', 'VALUE']
  io.stdout.write(
    globals.json
      ? quotas.map((it) => jsonLine(it)).join('')
      : table(heads, rows.sort(), io.stdout.columns),
  )
}
