// The package has the manual and the examples, and each link and path in its pages leads to a file of the package.
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, sep } from 'node:path'

const root = dirname(createRequire(import.meta.url).resolve('actorlog/package.json'))
const read = (path) => readFileSync(join(root, path), 'utf8')
const pages = ['docs', 'examples'].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true })
    .filter((path) => path.endsWith('.md'))
    .map((path) => join(folder, path)),
)
const links = ['README.md', 'CHANGELOG.md', ...pages].flatMap((page) => {
  const prose = read(page).replace(/^```[\s\S]*?^```/gm, '')
  const found = [...prose.matchAll(/\]\((?!https?:)([^)#\s]+)/g)]
  return found.map(([, link]) => ({ page, to: join(root, dirname(page), link) }))
})
const paths = [...read('README.md').matchAll(/`((?:docs|examples)\/[^`]*)`/g)].map(([, path]) => ({
  page: 'README.md',
  to: join(root, path),
}))

assert.ok(links.length > 100 && paths.length > 0)
const dead = [...links, ...paths].filter(({ to }) => !to.startsWith(root + sep) || !existsSync(to))
assert.deepEqual(dead, [])
assert.ok(JSON.parse(read('package.json')).keywords.includes('kafka'))
