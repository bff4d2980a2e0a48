// Turns ajv's errors into one of ours, which names the field and its value.

import type { ErrorObject } from 'ajv/dist/2020.js'
import type { Misfit, Validation } from './json-validation.ts'
import { mismatch } from './json-value.ts'
import type { Walk } from './walk.ts'

const REASONS_MAX = 3
const UNITS: Readonly<Record<string, string>> = {
  Length: 'characters',
  Items: 'items',
  Properties: 'properties',
}

/** What one compiled subschema has found. */
export interface Failure {
  /** The last decides, and those before it are from its branches. */
  readonly errors: readonly ErrorObject[]
  readonly data: unknown
  readonly run: Validation
  /** The sources of the patterns, by the number that ajv has for each. */
  readonly patterns: readonly string[]
}

export function failWith(failure: Failure, walk: Walk): never {
  // These only repeat the error before them.
  const error = failure.errors.findLast(({ keyword }) => !/^(if|propertyNames)$/.test(keyword))
  if (error === undefined) return walk.fail('does not fit')
  const { keyword, params } = error
  const hasBranches = /^(any|one)Of$/.test(keyword)
  const reasons = hasBranches ? reasonsOf(misfitsOfBranches(error, failure), walk) : ''
  const value = enterPath(error, failure.data, walk)
  const [, limit, counted = ''] = /^(min|max)(.+)$/.exec(keyword) ?? []
  if (limit !== undefined) {
    const words = `${limit === 'min' ? 'at least' : 'at most'} ${params['limit']} ${UNITS[counted]}`
    walk.fail(`expected ${words}, not ${countOf(value)}`)
  }
  const shown = failure.run.shown(value)
  switch (keyword) {
    case 'check':
    case 'checkLast': {
      const misfit: Misfit = params['misfit']
      return misfit(walk)
    }
    case 'type':
      return mismatch(walk, [params['type']].flat().join(' or '), shown)
    case 'pattern':
      return mismatch(walk, `a string that matches ${failure.patterns[params['pattern']]}`, shown)
    case 'required':
      walk.enter(params['missingProperty'])
      return walk.fail('is required, and missing')
    case 'additionalProperties':
      walk.enter(params['additionalProperty'])
      return walk.fail('is not allowed')
    case 'items':
      walk.enter(params['limit'])
      return walk.fail('is not allowed')
    case 'not':
      return walk.fail('fits what `not` forbids')
    case 'oneOf':
    case 'anyOf':
      if (params['passingSchemas']) walk.fail('fits more than one branch of oneOf')
      return walk.fail(`fits no branch of ${keyword} (${reasons})`)
    default:
      return walk.fail('is not allowed')
  }
}

/** For branches that were compiled separately, of which none fits. */
export function failWithBranches(keyword: string, misfits: readonly Misfit[], walk: Walk): never {
  return walk.fail(`fits no branch of ${keyword} (${reasonsOf(misfits, walk)})`)
}

function misfitsOfBranches({ schemaPath }: ErrorObject, failure: Failure): Misfit[] {
  const errorsOf = (_: unknown, branch: number): ErrorObject[] =>
    failure.errors.filter((it) => it.schemaPath.startsWith(`${schemaPath}/${branch}/`))
  return Array.from({ length: REASONS_MAX }, errorsOf)
    .filter((errors) => errors.length > 0)
    .map((errors) => (walk) => failWith({ ...failure, errors }, walk))
}

/** Why the first branches do not fit. */
function reasonsOf(misfits: readonly Misfit[], walk: Walk): string {
  const errors = misfits.slice(0, REASONS_MAX).map((misfit) => walk.attempt(() => misfit(walk)))
  return errors.map((it) => it?.message.slice(0, 200)).join('; ')
}

/** Returns the value that the error is about. */
function enterPath(
  { instancePath, propertyName }: ErrorObject,
  data: unknown,
  walk: Walk,
): unknown {
  let value = data
  for (const escaped of instancePath.split('/').slice(1)) {
    const step = escaped.replaceAll('~1', '/').replaceAll('~0', '~')
    walk.enter(Array.isArray(value) ? Number(step) : step)
    value = Object(value)[step]
  }
  if (propertyName === undefined) return value
  walk.enter(propertyName)
  return propertyName
}

function countOf(value: unknown): number {
  return typeof value === 'string' ? [...value].length : Object.keys(Object(value)).length
}
