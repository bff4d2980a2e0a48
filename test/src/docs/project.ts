// A user's project, in which the programs of a page run.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../style/repository.ts'

/** The first line of a block that is a file. */
export const FILE: RegExp = /^\/\/ ([\w.-]+\.[cm]js)\b/
export const BUNDLE: string = join(ROOT, 'packages/actorlog/dist/bundle')

/** A project in `parent` whose `actorlog` is the bundle, as for users; other packages are the checkout's. */
export function newProject(parent: string): string {
  const folder = join(parent, 'project')
  const installed = join(folder, 'node_modules/actorlog')
  mkdirSync(installed, { recursive: true })
  symlinkSync(join(ROOT, 'node_modules'), join(parent, 'node_modules'), 'junction')
  symlinkSync(BUNDLE, join(installed, 'bundle'), 'junction')
  const files = (name: string) => ({
    import: `./bundle/${name}.mjs`,
    default: `./bundle/${name}.js`,
  })
  const exports = { '.': files('index'), './*': files('*') }
  writeFileSync(join(installed, 'package.json'), JSON.stringify({ exports }))
  return folder
}
