// Parses one fault without a schedule, as it is injected into a live cluster.
import type { Random } from '@actorlog/io-interfaces'
import type { AnyFaultKind } from '../faults/fault.ts'
import type { JsonFields } from '../plan/json.ts'
import type { Target } from '../plan/target.ts'
import { drawParam, faultCatalogue, faultKindAt, faultParamsAt } from './catalogue.ts'
import { Field } from './field.ts'
import { parseTarget } from './parse-target.ts'
import { ScenarioError } from './scenario-error.ts'

/** The longest time that a timer of Node.js can wait. */
const MS_MAX = 2 ** 31 - 1

/** A fault with everything filled in. */
export interface ParsedFault {
  readonly kind: AnyFaultKind
  readonly target: Target
  readonly params: JsonFields
  readonly forMs: number | undefined
  /** It stops acting after it has fired this often. */
  readonly times: number | undefined
}

/** Parameters that are left out are drawn from `random`, as in a scenario. Throws a ScenarioError. */
export function parseFault(words: unknown, random: Random): ParsedFault {
  const field = new Field(words).fields('kind', 'target', 'params', 'for', 'times')
  const kind = faultKindAt(field.of('kind'), faultCatalogue)
  const params = faultParamsAt(field.of('params'), kind, (range) => drawParam(range, random))
  for (const [name, range] of Object.entries({ ...kind.params, ...kind.optionalParams })) {
    const value = params[name]
    if (range.type !== 'number' || typeof value !== 'number') continue
    // The ranges are those of random plans, and people may go beyond them; but a share stays a share.
    const [min, max] = range.max <= 1 ? [0, 1] : [Math.min(range.min, 1), Number.MAX_SAFE_INTEGER]
    new Field(value, `params.${name}`).number({ min, max })
  }
  const forMs = field.has('for') ? field.of('for').ms() : undefined
  if (forMs !== undefined && forMs > MS_MAX) throw new ScenarioError('for', 'at most 24 days')
  const times = field.has('times') ? field.of('times').integer({ min: 1 }) : undefined
  if (
    times !== undefined &&
    kind.family !== 'registry' &&
    !['calls', 'links', 'disks'].includes(kind.aims)
  )
    throw new ScenarioError('times', 'only for faults of requests, links and disks')
  return { kind, target: parseTarget(field.of('target'), kind), params, forMs, times }
}
