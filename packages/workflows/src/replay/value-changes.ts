// Says where and how a value differs from the stored one. That groups and labels differences, and accepts none. Pure.
import { canonicalHash, isPlainObject } from '@actorlog/stateful-engine/state'
import { bothValues, textOf } from './value-texts.ts'

/** The names of the fields that lead to a part of a value. Null stands for any item of a list. */
export type Path = readonly (string | null)[]

/** What has become of one part of a value. */
export interface Change {
  readonly path: Path
  /** 'rounded': two numbers differ within rounding error. 'unknown': too little of the stored part is known. */
  readonly kind: (typeof KINDS)[number]
  /** Stands for the stored and the new part together, if there are both. */
  readonly pair?: string
  /** "2 in place of 1". A value may have many changes, of which few are shown. */
  values(): string
}

export const NO_VALUE = 'nothing'
/** In the order in which they are shown, so that added fields do not displace the others. */
const KINDS = ['unknown', 'changed', 'removed', 'rounded', 'added'] as const
const NOTES: Partial<Record<Change['kind'], string>> = {
  rounded: ', within rounding error',
  unknown: '; too little is stored to tell all that differs',
}
const ROUNDING_ERROR = 1e-14
/** A value may contain itself. Past these bounds, a part is compared as a whole. */
const DEPTH_MAX = 32
const PARTS_MAX = 10_000
const SHOWN_MAX = 8
const PATH_LENGTH_MAX = 100

/** For two values that differ. A list of another length has changed as a whole, since its items cannot be paired. */
export function changesOf(root: Path, stored: unknown, found: unknown): Change[] {
  const changes: Change[] = []
  let parts = 0
  const visit = (path: Path, was: unknown, is: unknown): void => {
    const hasRoom = path.length < DEPTH_MAX && ++parts < PARTS_MAX
    if (hasRoom && isPlainObject(was) && isPlainObject(is)) {
      const [before, now] = [new Map(Object.entries(was)), new Map(Object.entries(is))]
      for (const name of new Set([...before.keys(), ...now.keys()])) {
        const its = [...path, name]
        if (!before.has(name)) changes.push(changeOf(its, 'added', undefined, now.get(name)))
        else if (!now.has(name)) changes.push(changeOf(its, 'removed', before.get(name), undefined))
        else visit(its, before.get(name), now.get(name))
      }
    } else if (hasRoom && Array.isArray(was) && Array.isArray(is) && was.length === is.length)
      for (const [at, item] of was.entries()) visit([...path, null], item, is[at])
    else if (canonicalHash(was) !== canonicalHash(is))
      changes.push(changeOf(path, isRounded(was, is) ? 'rounded' : 'changed', was, is))
  }
  visit(root, stored, found)
  return changes.length > 0 ? changes : [changeOf(root, 'changed', stored, found)]
}

export function changeOf(path: Path, kind: Change['kind'], was: unknown, is: unknown): Change {
  const values = (): string =>
    bothValues(
      path.findLast((it) => it !== null) ?? '',
      kind === 'added' ? NO_VALUE : textOf(was),
      kind === 'removed' ? NO_VALUE : textOf(is),
    )
  if (kind === 'added' || kind === 'removed') return { path, kind, values }
  return { path, kind, values, pair: `${canonicalHash(was)} ${canonicalHash(is)}` }
}

/** The same for all values in which the same paths differ in the same ways. */
export function patternOf(changes: readonly Change[]): string {
  return [...new Set(changes.map(placeOf))].sort().join()
}

/** One example for each path and kind. */
export function detailOf(changes: readonly Change[]): string {
  const firsts = new Map<string, Change>()
  for (const it of changes) firsts.set(placeOf(it), firsts.get(placeOf(it)) ?? it)
  const all = [...firsts.values()].sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind))
  const texts = all.slice(0, SHOWN_MAX).map(({ path, kind, values }) => {
    const name = path.map((it, at) => (it === null ? '[]' : at === 0 ? it : `.${it}`)).join('')
    const field = path.length === 0 ? '' : `the field '${name.slice(0, PATH_LENGTH_MAX)}': `
    return `${field}${values()}${NOTES[kind] ?? ''}`
  })
  const rest = all.slice(SHOWN_MAX)
  for (const kind of KINDS) {
    const count = rest.filter((it) => it.kind === kind).length
    if (count > 0) texts.push(`${count} more ${kind}`)
  }
  return texts.join('; ')
}

function placeOf({ path, kind }: Change): string {
  return JSON.stringify([path, kind])
}

function isRounded(was: unknown, is: unknown): boolean {
  if (typeof was !== 'number' || typeof is !== 'number') return false
  if (Number.isSafeInteger(was) && Number.isSafeInteger(is)) return false
  return Math.abs(was - is) < ROUNDING_ERROR * Math.min(Math.abs(was), Math.abs(is))
}
