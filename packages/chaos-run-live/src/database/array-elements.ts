// Gathers the elements of the arrays in a collection's documents, so that each array can be a table.

import type { Document } from 'mongodb'

/** Beyond these, the names of the fields are likely to be data. Such arrays stay JSON in their column. */
const ARRAYS_MAX = 16
const DEPTH_MAX = 4

/**
 * By the path of each array as MongoDB writes it, such as `days.orders`. An element that is no document becomes the
 * field `value`. The `known` paths are in the result even if no document has them any more.
 */
export function arrayElements(
  documents: readonly Document[],
  known: Iterable<string>,
): Map<string, Document[]> {
  const arrays = new Map<string, Document[]>([...known].map((path) => [path, []]))
  const visit = (document: Document, above: readonly string[]): void => {
    if (above.length === DEPTH_MAX) return
    for (const [name, value] of Object.entries(document)) {
      if (isDocument(value)) visit(value, [...above, name])
      if (!Array.isArray(value)) continue
      const path = [...above, name].join('.')
      if (!arrays.has(path) && arrays.size < ARRAYS_MAX) arrays.set(path, [])
      for (const element of value) {
        arrays.get(path)?.push(isDocument(element) ? element : { value: element })
        if (isDocument(element)) visit(element, [...above, name])
      }
    }
  }
  for (const document of documents) visit(document, [])
  return arrays
}

function isDocument(value: unknown): value is Document {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  )
}
