// Imports between the folders of a broker's actors, and of the users' actors, point one way. That holds for types too.
// A broker's actor reaches an actor above it through a ref and its protocol.
import { dirname, join } from 'node:path/posix'
import t from 'tap'
import { codeOf, importsOf, workspaces } from './repository.ts'

/** A folder imports only from those after it. */
const LAYOUTS = {
  'actors/src/': [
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
  ],
  'runtime/src/actors/': [
    'system',
    'imports',
    'view',
    'life',
    'later',
    'thread',
    'delivery',
    'transport',
    'definitions',
    'interceptors',
    'inference',
    'services',
    'guards',
    'values',
    'scheduling',
    'counters',
    'api',
  ],
}

const code = workspaces().flatMap((workspace) => codeOf(workspace))

for (const [root, folders] of Object.entries(LAYOUTS)) {
  const sources = code
    .filter(({ path }) => path.startsWith(root) && path !== `${root}index.ts`)
    .filter(({ path }) => !/\.(test|test\.kit|types)\.ts$|\/fixtures\//.test(path))
  const folderOf = (path: string) => path.slice(root.length).split('/')[0] ?? ''
  const placeOf = (path: string) =>
    path.startsWith(root) ? folders.indexOf(folderOf(path)) : folders.length

  t.test(`every folder of ${root} has a place in the order`, async (t) => {
    const found = new Set(sources.map(({ path }) => folderOf(path)))
    t.same([...found].sort(), folders.filter((it) => it !== 'generated').sort())
  })

  t.test(`imports between the folders of ${root} point down`, async (t) => {
    const upwards = sources.flatMap((source) =>
      importsOf(source)
        .filter(({ from }) => from.startsWith('.'))
        .filter(({ from }) => placeOf(join(dirname(source.path), from)) < placeOf(source.path))
        .map(({ from, line }) => `${source.path}:${line} imports ${from}`),
    )
    t.same(upwards, [], 'move what both need to a lower folder')
  })
}
