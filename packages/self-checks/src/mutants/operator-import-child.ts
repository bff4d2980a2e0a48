// Imported before the tests in a process of operator-tests.ts: registers the hooks that change one operator.
import { register } from 'node:module'
import type { SourceHooksOptions } from './source-hooks.ts'

const edits = JSON.parse(process.env['MUTANT_EDITS'] ?? '')
const made = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
const data: SourceHooksOptions = { edits, made }
register('./source-hooks.ts', import.meta.url, { data })

// Tap listens for the signal of the CPU limit, but an endless loop never lets a listener run. Without one it is fatal.
// Not `process.nextTick`: if the hooks' thread answers at once, only microtasks lie between tap's start and the loop.
process.on('newListener', (event) => {
  if (event === 'SIGXCPU') queueMicrotask(() => process.removeAllListeners(event))
})
