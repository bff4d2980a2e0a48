// The building blocks of plans: the kinds of faults and workloads, and the ranges of their parameters.
import { closestName } from '@actorlog/config'
import type { Random } from '@actorlog/io-interfaces'
import type { AnyFaultKind, ParamRange } from '../faults/fault.ts'
import { faultKinds, isLiveOnly } from '../faults/index.ts'
import { FEED_WORKLOAD, HTTP_WORKLOAD } from '../plan/application.ts'
import type { Json, JsonFields } from '../plan/json.ts'
import { PROGRAM_WORKLOAD } from '../plan/plan.ts'
import type { Field } from './field.ts'
import type { WorkloadDescription } from './workload-description.ts'

/** The kinds to choose from; tests provide their own. */
export interface Catalogue {
  readonly faults: readonly AnyFaultKind[]
  readonly workloads: readonly WorkloadDescription[]
}

/** All faults. Of the workloads, a plan may then have only feeds and programs: the simulator adds the others. */
export const faultCatalogue: Catalogue = { faults: faultKinds, workloads: [] }

/** Parameters by name. */
export type Ranges = Readonly<Record<string, ParamRange>>

/** Ranges that span more than this factor are sampled logarithmically, as any order of magnitude may matter. */
const LOGARITHMIC_FROM = 20

/** Besides those of the family `application`, these faults may name the one that they act on. */
const OF_APPLICATION = ['crash-client', 'pause-client', 'rebalance-storm']
const NAME: ParamRange = { type: 'choice', of: [], mild: '', isOpen: true }

/** A fault's kind by id or name. */
export function faultKindAt(field: Field, { faults }: Catalogue): AnyFaultKind {
  const word = field.text()
  const kind = faults.find(({ id, name }) => id === word || name === word)
  if (kind !== undefined) return kind
  if (faultKinds.some((it) => it.name === word && isLiveOnly(it)))
    throw field.wrong('a fault that can be simulated; this one is for `chaos run`')
  const names = faults.map(({ name }) => name)
  const closest = closestName(word, names)
  // There are too many to list them all.
  throw field.wrong(`a kind of fault: ${closest ?? names.join(', ')}`)
}

/** A workload's kind by name. */
export function workloadKindAt(field: Field, { workloads }: Catalogue): WorkloadDescription {
  const word = field.text()
  const kind = workloads.find(({ name }) => name === word)
  if (kind !== undefined) return kind
  const names = [
    ...workloads.map(({ name }) => name),
    FEED_WORKLOAD,
    HTTP_WORKLOAD,
    PROGRAM_WORKLOAD,
  ]
  throw field.wrong(`a workload: ${names.join(', ')}`)
}

/** All parameters; `absent` provides those that are not given. */
export function paramsAt(
  field: Field,
  ranges: Ranges,
  absent: (range: ParamRange) => Json,
): JsonFields {
  const names = Object.keys(ranges)
  if (!field.isAbsent) field.fields(...names)
  const said = (name: string, range: ParamRange): Json =>
    field.has(name) ? paramAt(field.of(name), name, range) : absent(range)
  return Object.fromEntries(names.map((name) => [name, said(name, ranges[name] as ParamRange)]))
}

/** The parameters of a fault, with those optional ones that are given. */
export function faultParamsAt(
  field: Field,
  kind: AnyFaultKind,
  absent: (range: ParamRange) => Json,
): JsonFields {
  const { params, family, name: kindName } = kind
  const isOfApplication = family === 'application' || OF_APPLICATION.includes(kindName)
  const optionalParams = { ...kind.optionalParams, ...(isOfApplication && { application: NAME }) }
  const given = Object.entries(optionalParams).filter(([name]) => field.has(name))
  return paramsAt(field, { ...params, ...Object.fromEntries(given) }, absent)
}

function paramAt(field: Field, name: string, range: ParamRange): Json {
  if (range.type === 'flag') return field.flag()
  if (range.type === 'choice' && range.isOpen) return field.text()
  if (range.type === 'choice') {
    if (range.also === undefined) return field.choice(range.of)
    const found = [...range.of, ...range.also].find((value) => value === field.value)
    if (found === undefined) throw field.wrong(`a name such as ${range.of.join(', ')}`)
    return found
  }
  return name === 'ms' || name.endsWith('Ms') || /Ms[A-Z]/.test(name) ? field.ms() : field.number()
}

/** The value with the least effect. */
export function mildest(range: ParamRange): Json {
  return range.mild
}

/** All parameters, drawn in the order of the kind's definition. */
export function drawParams(ranges: Ranges, random: Random): JsonFields {
  const drawn = Object.entries(ranges).map(([name, range]) => [name, drawParam(range, random)])
  return Object.fromEntries(drawn)
}

/** A random value within a range. */
export function drawParam(range: ParamRange, random: Random): Json {
  if (range.type === 'flag') return random.below(2) === 1
  if (range.type === 'choice') return range.of[random.below(range.of.length)] ?? range.mild
  const { min, max } = range
  const isWhole = [min, max, range.mild].every(Number.isInteger)
  if (isWhole && max - min < LOGARITHMIC_FROM) return min + random.below(max - min + 1)
  // 0 has no logarithm: a range from 0 is sampled as if it began at 1.
  const shift = min === 0 && max >= LOGARITHMIC_FROM ? 1 : 0
  const [from, to] = [min + shift, max + shift]
  const drawn =
    from > 0 && to / from >= LOGARITHMIC_FROM
      ? from * (to / from) ** random.next() - shift
      : min + (max - min) * random.next()
  if (isWhole) return Math.round(drawn)
  return Math.min(max, Math.max(min, Number(drawn.toPrecision(3))))
}
