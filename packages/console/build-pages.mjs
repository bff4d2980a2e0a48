// Builds the pages with Vite into the file that pages.mjs names as the argument. It is a program of its own, since Vite
// sets NODE_ENV and loads native code.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { argv, pid } from 'node:process'
import { build } from 'vite'

const [target, sourcesHash] = argv.slice(2)
const root = join(import.meta.dirname, 'web')
const common = { root, configFile: false, logLevel: 'warn' }
const { output } = await build({
  ...common,
  build: {
    write: false,
    assetsInlineLimit: 0,
    modulePreload: false,
    rolldownOptions: { input: ['index.html', 'system.html'].map((page) => join(root, page)) },
  },
})
const lib = { entry: 'trace/main.tsx', formats: ['iife'], name: 'trace', fileName: 'trace' }
const [trace] = await build({ ...common, build: { write: false, lib } })
const files = Object.fromEntries(output.map((file) => [file.fileName, textOf(file)]))
const [script, style] = ['.js', '.css'].map((ending) =>
  textOf(trace.output.find(({ fileName }) => fileName.endsWith(ending))),
)
if (/<\/script|<\/style|<!--/i.test(script + style))
  throw new Error('the page of a trace has text that would end its element')

// Several processes of tests may build and read the file at once.
const draft = `${target}.${pid}`
mkdirSync(dirname(target), { recursive: true })
writeFileSync(draft, JSON.stringify({ sourcesHash, files, tracePage: { script, style } }))
renameSync(draft, target)

function textOf(file) {
  return file.code ?? `${Buffer.from(file.source)}`
}
