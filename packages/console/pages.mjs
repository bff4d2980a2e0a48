// The built pages (src/files.d.ts). An import builds them, unless the last build was of the same sources. The bundle has
// their text in place of this module.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execPath } from 'node:process'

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
  // The importer's variables, such as NODE_ENV and NODE_OPTIONS, must not change the pages.
  execFileSync(execPath, [here('build-pages.mjs'), BUILT, sourcesHash], { env: {} })
  return JSON.parse(readFileSync(BUILT, 'utf8'))
}
