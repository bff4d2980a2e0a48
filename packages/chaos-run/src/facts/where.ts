// The `where` of an expectation: which records it selects, and which one describes an application that filters.
import type { Condition, Scalar, Where } from '@actorlog/chaos/plan'
import { fieldOf, pathsOf, type RecordText } from '../tap/record-fields.ts'

/** A field with more values than this is no category. */
const CATEGORIES_MAX = 10
/** Fewer records that are dropped, or kept, may share a value by chance. */
const EXAMPLES_MIN = 3

/** Whether a record meets every condition. */
export function selects(where: Where, record: RecordText | undefined): boolean {
  return Object.entries(where).every(([path, each]) => meets(fieldOf(record, path), each))
}

function meets(text: string | undefined, condition: Condition): boolean {
  const isOneOf = (values: Scalar | readonly Scalar[]): boolean =>
    [values].flat().some((each) => String(each) === text)
  if (typeof condition !== 'object' || 'length' in condition) return isOneOf(condition)
  const { not, min, max, matches, exists } = condition
  return (
    (not === undefined || !isOneOf(not)) &&
    (min === undefined || numberOf(text) >= min) &&
    (max === undefined || numberOf(text) <= max) &&
    (matches === undefined || (text !== undefined && new RegExp(matches).test(text))) &&
    (exists === undefined || exists === (text !== undefined))
  )
}

function numberOf(text: string | undefined): number {
  return text?.trim() === '' ? Number.NaN : Number(text)
}

/** An input record, and whether it had output. */
export interface Example {
  readonly text: RecordText | undefined
  readonly isKept: boolean
}

/** A condition on one field that tells kept records from dropped ones. The examples are in the order of time. */
export function separating(examples: readonly Example[]): Where | undefined {
  const kept = examples.filter(({ isKept }) => isKept)
  const dropped = examples.filter(({ isKept }) => !isKept)
  // An application that stops at some time is told from the rest by any field that grows.
  const changes = examples.filter((each, at) => at > 0 && each.isKept !== examples[at - 1]?.isKept)
  if (Math.min(kept.length, dropped.length, changes.length) < EXAMPLES_MIN) return undefined
  const paths = new Set([kept[0], dropped[0]].flatMap((each) => pathsOf(each?.text)))
  const candidates = [...paths].flatMap((path): Where[] => {
    const values = [...new Set(kept.map(({ text }) => fieldOf(text, path)))]
    const texts = values.filter((each) => each !== undefined)
    const numbers = values.map(numberOf).sort((a, b) => a - b)
    const [min = Number.NaN, max = min] = [numbers[0], numbers.at(-1)]
    const isCategory =
      texts.length > 0 && values.length <= Math.min(CATEGORIES_MAX, kept.length / 2)
    const conditions: Condition[] = [
      { exists: texts.length > 0 },
      ...(isCategory ? [texts] : []),
      ...(numbers.every(Number.isFinite) ? [{ min }, { max }] : []),
    ]
    return conditions.map((condition) => ({ [path]: condition }))
  })
  return candidates.find((where) =>
    examples.every(({ text, isKept }) => selects(where, text) === isKept),
  )
}

/** `value.amount {"min":100}`. */
export function whereText(where: Where): string {
  return Object.entries(where)
    .map(([path, condition]) => `${path} ${JSON.stringify(condition)}`)
    .join(' and ')
}
