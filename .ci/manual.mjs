// The manual, the changelog and the examples as the main package ships them. Every link among them stays inside the package.
import { readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { ROOT } from './workspaces.mjs'

/** What running an example leaves in its folder. */
export const LEFT_BY_EXAMPLES = [
  'node_modules',
  'lib',
  'package-lock.json',
  'target',
  '__pycache__',
  '.pytest_cache',
  '.venv',
  '.actorlog',
]

/** The contents of the files, by their paths in the package. */
export function manualFiles() {
  const paths = [
    'CHANGELOG.md',
    ...filesUnder('examples'),
    ...filesUnder('docs').filter((path) => !path.startsWith('docs/internals/')),
  ]
  return new Map(
    paths.map((path) => {
      const content = readFileSync(join(ROOT, path))
      return [path, path.endsWith('.md') ? relinked(String(content), path, paths) : content]
    }),
  )
}

function filesUnder(folder) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter(({ name }) => !LEFT_BY_EXAMPLES.includes(name))
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`
      return entry.isDirectory() ? filesUnder(path) : [path]
    })
}

/** A link to a file that only the repository has becomes text with its path. Code is left as it is. */
function relinked(page, path, shipped) {
  const codeOrLink = /^```[\s\S]*?^```|`[^`\n]*`|\[([^\]]*)\]\((?!https?:)([^)#\s]+)(#[^)\s]*)?\)/gm
  return page.replace(codeOrLink, (all, text, link) => {
    if (link === undefined) return all
    const target = posix.join(posix.dirname(path), link)
    if (shipped.some((each) => each === target || each.startsWith(`${target}/`))) return all
    const named = `\`${target}\` in the repository`
    return target.endsWith(text.replaceAll('`', '')) ? named : `${text} (${named})`
  })
}
