// Prints the bytes of data in a heap snapshot. A process of its own, as parsing one takes more than the soak holds.
//
//   node snapshot-size-main.js FILE
import { readFileSync } from 'node:fs'
import process from 'node:process'

/** What is read of V8's format: `nodes` has one number for each of a node's fields. */
interface HeapSnapshot {
  readonly snapshot: { readonly meta: { node_fields: string[]; node_types: [string[]] } }
  readonly nodes: readonly number[]
  readonly strings: readonly string[]
}

const { snapshot, nodes, strings }: HeapSnapshot = JSON.parse(
  readFileSync(process.argv[2] ?? '', 'utf8'),
)
const { node_fields: fields, node_types: types } = snapshot.meta
const [type = 0, name = 0, size = 0] = ['type', 'name', 'self_size'].map((it) => fields.indexOf(it))
let bytes = 0
for (let at = 0; at < nodes.length; at += fields.length) {
  const kind = types[0][nodes[at + type] ?? 0]
  // V8 lists the optimized code that depends on each object's shape in such arrays.
  const isOfCode = kind === 'code' || strings[nodes[at + name] ?? 0] === 'system / WeakArrayList'
  if (!isOfCode && kind !== 'native') bytes += nodes[at + size] ?? 0
}
process.stdout.write(`${bytes}`)
