// Builds the console's pages with Vite into one module, so that the bundle can hold them and serve them from memory.
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stderr } from 'node:process'
import { fileURLToPath } from 'node:url'
import { ROOT } from './workspaces.mjs'

/** The module, from the root. */
export const CONSOLE_FILES = 'packages/console/dist/files.js'

/** Builds the pages, unless the module is newer than all their sources. */
export async function buildConsole() {
  const root = join(ROOT, 'packages/console/web')
  const target = join(ROOT, CONSOLE_FILES)
  const shared = readdirSync(join(root, '../src')).map((name) => `../src/${name}`)
  const sources = ['.', '../package.json', ...shared, ...readdirSync(root, { recursive: true })]
  const inputs = [fileURLToPath(import.meta.url), ...sources.map((path) => join(root, path))]
  const builtMs = statSync(target, { throwIfNoEntry: false })?.mtimeMs ?? 0
  if (inputs.every((path) => statSync(path).mtimeMs < builtMs)) return
  stderr.write('building the console …\n')
  // Vite sets NODE_ENV, which the tests and the cluster that this process starts would inherit.
  const { NODE_ENV } = process.env
  const { build } = await import('vite')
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
  if (NODE_ENV === undefined) delete process.env.NODE_ENV
  const files = Object.fromEntries(output.map((file) => [file.fileName, textOf(file)]))
  const [script, style] = ['.js', '.css'].map((ending) =>
    textOf(trace.output.find(({ fileName }) => fileName.endsWith(ending))),
  )
  if (/<\/script|<\/style|<!--/i.test(script + style))
    throw new Error('the page of a trace has text that would end its element')
  mkdirSync(dirname(target), { recursive: true })
  writeFileSync(
    target,
    `export const files = ${JSON.stringify(files)}\nexport const tracePage = ${JSON.stringify({ script, style })}\n`,
  )
}

function textOf(file) {
  return file.code ?? `${Buffer.from(file.source)}`
}
