// Imports between the folders of actors/src point one way: in the order in which a request flows, with assembly at the
// top, and the view and the protocols at the bottom. An actor reaches one above it through a ref and its protocol.
import { dirname, join } from 'node:path/posix'
import t from 'tap'
import { codeOf, importsOf, workspaces } from './repository.ts'

/** A folder imports only from those after it. */
const FOLDERS = [
  'node',
  'network',
  'api',
  'coordinators',
  'cleaner',
  'peers',
  'partition',
  'controller',
  'view',
  'generated',
  'protocols',
]

const sources = workspaces()
  .filter(({ folder }) => folder === 'actors')
  .flatMap((workspace) => codeOf(workspace))
  .filter(({ path }) => !/\.test\.(kit\.)?ts$|\/fixtures\/|^actors\/src\/index\.ts$/.test(path))

const folderOf = (path: string) => path.split('/')[2] ?? ''

t.test('every folder of actors/src has a place in the order', async (t) => {
  const found = new Set(sources.map(({ path }) => folderOf(path)))
  t.same(
    [...found].filter((folder) => !FOLDERS.includes(folder)),
    [],
  )
  t.ok(found.has('partition'), 'the sources were found')
})

t.test('imports between the folders of actors/src point down', async (t) => {
  const upwards = sources.flatMap((source) =>
    importsOf(source)
      .filter(({ from }) => from.startsWith('.'))
      .filter(({ from }) => {
        const target = folderOf(join(dirname(source.path), from))
        return FOLDERS.indexOf(target) < FOLDERS.indexOf(folderOf(source.path))
      })
      .map(({ from, line }) => `${source.path}:${line} imports ${from}`),
  )
  t.same(upwards, [], 'move what both need to protocols/ or view/')
})
