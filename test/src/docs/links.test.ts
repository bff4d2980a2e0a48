// Every link of the manual leads somewhere, and every page can be reached from the README.
import { dirname, join } from 'node:path/posix'
import t from 'tap'
import { FILES } from '../style/repository.ts'
import { pages } from './pages.ts'

const all = pages()
const links = all.flatMap(({ path, prose }) =>
  [...prose.matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].map(([, file, anchor]) => ({
    from: path,
    to: file ? join(dirname(path), file) : path,
    anchor,
  })),
)

function isTracked(fileOrFolder: string): boolean {
  const folder = join(fileOrFolder, '/')
  return FILES.some((path) => path === fileOrFolder || path.startsWith(folder))
}

function anchorsOf(path: string): string[] {
  const titles = all.find((page) => page.path === path)?.prose.match(/(?<=^#+ ).*/gm) ?? []
  return titles.map((title) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  )
}

t.test('links lead to files and headings that exist', async (t) => {
  const broken = links.filter(
    ({ to, anchor }) => !isTracked(to) || (anchor !== undefined && !anchorsOf(to).includes(anchor)),
  )
  t.same(broken, [], 'a new file counts after `git add`')
})

t.test('every page of the manual can be reached from the README', async (t) => {
  const reached = new Set(['README.md'])
  // The loop also visits the pages that it adds.
  for (const page of reached) for (const { from, to } of links) if (from === page) reached.add(to)
  const manual = all.map(({ path }) => path).filter((path) => path.startsWith('docs/'))
  t.ok(manual.includes('docs/internals/README.md'))
  t.same(
    manual.filter((path) => !reached.has(path)),
    [],
  )
})

t.test('the index of the manual links every guide and reference page', async (t) => {
  const index = 'docs/README.md'
  const linked = new Set(links.filter(({ from }) => from === index).map(({ to }) => to))
  const manual = all.filter(({ path }) => /^docs\/(?!README)(reference\/)?[^/]+$/.test(path))
  t.same(
    manual.map(({ path }) => path).filter((path) => !linked.has(path)),
    [],
  )
})
