// Imported before the tests in a process of operator-tests.ts: registers the hooks that change one operator.
import { plant } from './source-hooks.ts'

const edits = JSON.parse(process.env['MUTANT_EDITS'] ?? '')
plant(edits)

// Tap listens for the signal of the CPU limit, but an endless loop never lets a listener run. Without one it is fatal.
// Not `process.nextTick`: only microtasks may lie between tap's start and the loop.
process.on('newListener', (event) => {
  if (event === 'SIGXCPU') queueMicrotask(() => process.removeAllListeners(event))
})
