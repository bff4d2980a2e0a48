// npm run bench: installs, bundles and compiles, then runs the comparisons. `npm run bench -- load failover` picks some.
import { compile } from './build-steps.mjs'
import { ready } from './ready.mjs'

await ready()
compile('bench')
const { stored } = await import('../bench/dist/main.js')
// Otherwise the test of the figures would fail after each measurement.
if (stored.length > 0) await import('../test/src/reference/generate-main.ts')
