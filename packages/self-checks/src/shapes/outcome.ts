// The model's own count of what became of its inputs. It shares no code with the checks.

import type { ModelBackend } from './model-backend.ts'
import type { Effect } from './model-tables.ts'
import type { Shape } from './shape.ts'
import { topicsOf } from './topic-names.ts'

/** What is wrong with one output. */
export interface Damage {
  readonly kind: 'lost' | 'doubled' | 'unfinished' | 'wrong-sum'
  /** A table, a topic, or the name that a run gives to a command or a receiver. */
  readonly output: string
  readonly ids: ReadonlySet<string>
  /** The output is meant to have a row for each delivery. */
  readonly isMeant?: true
}

/** What no further time can mend. */
export interface Outcome {
  readonly inputs: number
  /** The inputs that some output lacks, in whole or in part. */
  readonly lost: number
  readonly doubled: number
  /** Those of the doubled inputs that were fed at two offsets. */
  readonly doubledByFeed: number
  /** The last process of a program had stopped working. */
  readonly stoodStill: boolean
  /** A process has dead-lettered inputs without trying its database again. */
  readonly stayedDisconnected: boolean
  /** The ids of the dead letters. They are not lost. */
  readonly deadLetters: ReadonlySet<string>
  readonly damages: readonly Damage[]
  /** The id of the order in each fed record, by its key. */
  readonly idsByKey: ReadonlyMap<string, string>
}

const OUTPUTS = { total: 'the total', api: 'the receiver', none: 'nothing' }

/** The damage to each output. `sent` are the ids in the topic of the output. */
export function damagesOf(
  shape: Shape,
  backend: ModelBackend,
  inputs: ReadonlySet<string>,
  sent: readonly string[],
  deadLetters: ReadonlySet<string>,
): Damage[] {
  const { output, tables, table, side, layout } = shape
  const idsOf = (effect: Effect): readonly string[] => backend.database.idsOf(effect)
  const written = tables === 'none' ? backend.effects.map(({ id }) => id) : idsOf('table')
  const stored =
    shape.bug === 'wipes'
      ? backend.database.select(`select order_id from "${table}"`).flatMap(([id]) => id ?? [])
      : written
  const due = without([...inputs, ...stored, ...idsOf('side')], deadLetters)
  const lost = (name: string, ids: Iterable<string>): Damage => ({
    ...{ kind: 'lost', output: name, ids: without(due, ids) },
  })
  const doubled = (name: string, ids: readonly string[]): Damage => ({
    ...{ kind: 'doubled', output: name, ids: repeated(ids) },
  })
  const once = (name: string, ids: readonly string[]): Damage[] => [
    lost(name, ids),
    doubled(name, ids),
  ]
  const ofTables = (): Damage[] => {
    const [rows, sides] = [once(table, stored), idsOf('side')]
    switch (tables) {
      case 'status':
        return [
          ...rows,
          { kind: 'unfinished', output: table, ids: without(stored, idsOf('finished')) },
        ]
      case 'transfer':
        return [
          { kind: 'wrong-sum', output: table, ids: without(idsOf('debit'), idsOf('credit')) },
          ...once(table, idsOf('debit')),
          ...once(side, sides),
        ]
      case 'log':
        return [...rows, lost(side, sides), { ...doubled(side, sides), isMeant: true }]
      case 'inbox':
        return [...rows, lost(side, sides)]
      case 'marks':
      case 'counter':
        return [...rows, ...once(side, sides)]
      default:
        return rows
    }
  }
  const ofWork = (): Damage[] => {
    if (output === 'topic') return []
    if (output === 'none') return [lost(OUTPUTS.none, stored)]
    if (output === 'total' || output === 'api') return once(OUTPUTS[output], stored)
    return tables === 'none' ? once('the store', stored) : ofTables()
  }
  return [
    ...ofWork(),
    ...(output === 'topic' || output === 'outbox' ? [lost(topicsOf(shape).output, sent)] : []),
    ...(layout === 'pipeline' ? [lost('store 2', backend.invoices.keys())] : []),
  ].filter(({ ids }) => ids.size > 0)
}

/** How many inputs have been harmed in one of these ways. */
export function harmed(damages: readonly Damage[], ...kinds: readonly Damage['kind'][]): number {
  const own = damages.filter(({ kind, isMeant }) => kinds.includes(kind) && !isMeant)
  return new Set(own.flatMap(({ ids }) => [...ids])).size
}

/** How many of the ids that were fed twice have been doubled. */
export function doubledAmong(damages: readonly Damage[], fed: readonly string[]): number {
  const doubles = damages.filter(({ kind, isMeant }) => kind === 'doubled' && !isMeant)
  return [...repeated(fed)].filter((id) => doubles.some(({ ids }) => ids.has(id))).length
}

function without(all: Iterable<string>, some: Iterable<string>): Set<string> {
  const rest = new Set(all)
  for (const id of some) rest.delete(id)
  return rest
}

function repeated(ids: readonly string[]): Set<string> {
  const seen = new Set<string>()
  return new Set(ids.filter((id) => seen.has(id) || !seen.add(id)))
}
