// npm run simulate: many clusters in virtual time, each with its own load and its own faults, and at the end a table of
// what they never reached. Arguments go to `actorlog sim`: `npm run simulate -- --seeds 20000 --seed random`. Exits
// with 4 when a promise was broken, with 6 when something was never reached.
import { join } from 'node:path'
import { argv, execPath } from 'node:process'
import { pathToFileURL } from 'node:url'
import { ready } from './ready.mjs'
import { ROOT } from './workspaces.mjs'

await ready()
const main = join(ROOT, 'packages/actorlog/bin/actorlog.js')
const given = argv.slice(2)
const isOneRun = given.some((word) => /^--(seeds?|replay)(=|$)/.test(word))
const usual = isOneRun ? [] : ['--seeds', '1000']
argv.splice(0, argv.length, execPath, main, 'sim', '--coverage', ...usual, ...given)
await import(pathToFileURL(main).href)
