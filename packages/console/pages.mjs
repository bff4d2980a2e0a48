// The built pages (src/files.d.ts). An import builds them, unless the last build was of the same sources. The bundle has
// their text in place of this module.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { env, execPath } from 'node:process'

const here = (path) => join(import.meta.dirname, path)
const BUILT = here('dist/pages.json')
const SOURCES = ['package.json', 'build-pages.mjs', '{src,web}/**/*.*']

const sourcesHash = globSync(SOURCES, { cwd: import.meta.dirname })
  .sort()
  .reduce((hash, path) => hash.update(path).update(readFileSync(here(path))), createHash('sha256'))
  .digest('hex')

export const { files, tracePage } = readCurrent() ?? build()

function readCurrent() {
  const built = existsSync(BUILT) ? JSON.parse(readFileSync(BUILT, 'utf8')) : undefined
  return built?.sourcesHash === sourcesHash ? built : undefined
}

function build() {
  // These variables of the importer would change the pages, or load its hooks into Vite.
  const { NODE_ENV: _, NODE_OPTIONS: __, ...others } = env
  execFileSync(execPath, [here('build-pages.mjs'), BUILT, sourcesHash], { env: others })
  return JSON.parse(readFileSync(BUILT, 'utf8'))
}
