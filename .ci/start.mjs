// npm start: a cluster of three brokers out of this checkout. Arguments go to `actorlog start`:
// `npm start -- --brokers 1`.
import { join } from 'node:path'
import { argv, execPath } from 'node:process'
import { pathToFileURL } from 'node:url'
import { readyToStart } from './ready.mjs'
import { ROOT } from './workspaces.mjs'

await readyToStart()
const main = join(ROOT, 'packages/actorlog/bin/actorlog.js')
argv.splice(0, argv.length, execPath, main, 'start', ...argv.slice(2))
await import(pathToFileURL(main).href)
