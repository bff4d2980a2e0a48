// Decides which containers or networks a list shows. Libraries find a container to reuse by its labels or its name.
import { compileRe2 } from '@actorlog/bytes'
import { EngineError, Refusal } from './errors.ts'
import { filtersOf, type Texts } from './requests.ts'

export const BUILT_IN_NETWORKS: readonly string[] = ['bridge', 'host']

/** A container or a network. */
export interface Listed {
  readonly id: string
  readonly name: string
  readonly labels: Texts
  readonly status?: string
}

export function filterOf(json: unknown): (item: Listed) => boolean {
  const tests = filtersOf(json).map(([name, values]) => testOf(name, values))
  return (item) => tests.every((test) => test(item))
}

/** The item with this id or name, or the only item whose id begins so. */
export function named<T extends Listed>(items: Iterable<T>, key: string, kind: string): T {
  const all = [...items]
  const [first, second] = all.filter(({ id }) => key !== '' && id.startsWith(key))
  const found =
    all.find(({ name }) => name === key.replace(/^\//, '')) ?? (second ? undefined : first)
  if (found === undefined) throw new EngineError(404, `No such ${kind}: ${key}`)
  return found
}

function testOf(filter: string, values: readonly string[]): (item: Listed) => boolean {
  switch (filter) {
    case 'label':
      return ({ labels }) =>
        values.every((it) =>
          Object.entries(labels).some(([key, value]) => it === key || it === `${key}=${value}`),
        )
    case 'id':
      return ({ id }) => values.some((it) => id.startsWith(it))
    case 'status':
      return ({ status = '' }) => values.includes(status)
    case 'type':
      return ({ name }) => values.includes(BUILT_IN_NETWORKS.includes(name) ? 'builtin' : 'custom')
    case 'name': {
      const patterns = values.map((it) => {
        const pattern = compileRe2(it)
        if (typeof pattern === 'string')
          throw new EngineError(400, `invalid filter name: ${pattern}`)
        return pattern
      })
      return ({ name }) => patterns.some((it) => it.isFoundIn(name) || it.isFoundIn(`/${name}`))
    }
    default:
      throw new Refusal(`the filter ${filter}`, 'filter by label, id, status or name')
  }
}
