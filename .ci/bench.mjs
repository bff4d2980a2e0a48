// npm run bench: installs and compiles, then runs the comparisons. `npm run bench -- load failover` picks some.
import { ready } from './ready.mjs'

await ready('test', 'bench')
await import('../bench/dist/main.js')
