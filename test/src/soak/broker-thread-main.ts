// The entry of a broker's thread in the soak: the runtime's own, after a planted leak and the answers about memory.
import { register } from 'node:module'
import process from 'node:process'
import { PLANT_VARIABLE, PLANTED_LEAKS } from './planted-leaks.ts'
import { serveMemory } from './thread-memory.ts'

const ROOT = new URL('../../../', import.meta.url)

const edits = PLANTED_LEAKS[process.env[PLANT_VARIABLE] ?? ''] ?? []
const made = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
if (edits.length > 0) {
  register('./packages/self-checks/src/mutants/source-hooks.ts', ROOT, { data: { edits, made } })
}
serveMemory(() => Atomics.load(made, 0) === edits.length)
await import(new URL('runtime/src/threads/worker-main.ts', ROOT).href)
