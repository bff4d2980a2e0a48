// npm run bench: installs and bundles, then runs the comparisons. `npm run bench -- load failover` picks some.
import { ready } from './ready.mjs'

await ready()
const { stored } = await import('../bench/src/main.ts')
// Otherwise the test of the figures would fail after each measurement.
if (stored.length > 0) await import('../test/src/reference/generate-main.ts')
