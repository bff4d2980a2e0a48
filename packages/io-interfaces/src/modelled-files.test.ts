// The models behave like their systems, the probe tells them apart, and `limitOpenFiles` works around what they refuse.
import t from 'tap'
import {
  faultyFiles,
  filesSuite,
  folderOf,
  limitOpenFiles,
  MemoryFiles,
  makeDurableFolder,
  modelledFiles,
  nameOf,
  portablePath,
  probeNameRules,
  readWhole,
  replaceWhole,
} from './index.ts'

for (const [model, folder] of [
  ['case-insensitive', '/data'],
  ['windows', 'C:\\data'],
] as const) {
  t.test(`${model} passes the suite, and finds names in any case`, async (t) => {
    const fresh = () => {
      const files = modelledFiles(new MemoryFiles(), model)
      makeDurableFolder(files, folder)
      return files
    }
    for (const { name, run } of filesSuite) t.doesNotThrow(() => run(fresh(), folder), name)
    const files = fresh()
    files.makeFolder(`${folder}/Orders-0`)
    files.makeFolder(`${folder}/orders-0`)
    replaceWhole(files, `${folder}/ORDERS-0/a`, Uint8Array.of(1))
    t.same(readWhole(files, `${folder}/orders-0/A`), Uint8Array.of(1))
    const reservesDevices = model === 'windows'
    t.same(probeNameRules(files, folder), { ignoresCase: true, reservesDevices })
    t.same(files.list(folder), { files: [], folders: ['Orders-0'] })
  })
}

t.test('a disk of Linux has no rules', async (t) => {
  t.same(probeNameRules(new MemoryFiles(), '/'), { ignoresCase: false, reservesDevices: false })
})

t.test('Windows refuses names, drives, and changes to what is open', async (t) => {
  const disk = modelledFiles(new MemoryFiles(), 'windows')
  for (const name of ['nul', 'con.x-0', 'a:b']) {
    t.throws(() => disk.makeFolder(`C:/${name}`), { code: 'EINVAL' }, name)
  }
  t.throws(() => makeDurableFolder(disk, 'Z:\\data'), { code: 'ENOENT' })
  disk.makeFolder('C:\\x. ')
  const file = disk.open('c:/x/a', 'create')
  t.throws(() => disk.rename('C:/x', 'C:/y'), { code: 'EPERM' })
  t.throws(() => disk.removeFolder('C:/x'), { code: 'EPERM' })
  t.throws(() => replaceWhole(disk, 'C:/x/a', Uint8Array.of(1)), { code: 'EPERM' })
  disk.remove('C:/x/a')
  t.throws(() => disk.open('C:/x/a', 'create'), { code: 'EPERM' })
  file.close()

  const files = limitOpenFiles(disk, 10)
  const open = files.open('C:/x/a', 'create')
  open.write(Uint8Array.of(1), 0)
  files.rename('C:/x', 'C:/y')
  open.write(Uint8Array.of(2), 1)
  t.same(readWhole(files, 'C:/y/a'), Uint8Array.of(1, 2))
  files.removeFolder('C:/y')
  t.same(files.list('C:/').folders, [])
})

t.test('files are closed when the process runs out of descriptors', async (t) => {
  let count = 0
  const scarce = faultyFiles(new MemoryFiles(), ({ operation }) => {
    if (operation === 'close') count--
    if (!['open', 'list', 'syncFolder'].includes(operation)) return undefined
    if (count === 3) return { code: 'EMFILE' }
    if (operation === 'open') count++
    return undefined
  })
  const files = limitOpenFiles(scarce, 100)
  const all = Array.from({ length: 20 }, (_, index) => files.open(`/${index}`, 'create'))
  for (const file of all) {
    file.write(Uint8Array.of(1), 0)
    files.syncFolder('/')
  }
  t.equal(files.list('/').files.length, 20)
  t.ok(all.every((file) => file.size() === 1))
})

t.test('paths of both systems', async (t) => {
  for (const [path, folder, name] of [
    ['/a/b', '/a', 'b'],
    ['/a', '/', 'a'],
    ['a', '.', 'a'],
    ['/a/b\\c', '/a', 'b\\c'],
    ['C:\\a\\b', 'C:\\a', 'b'],
    ['C:\\a/b', 'C:\\a', 'b'],
    ['C:/a', 'C:/', 'a'],
    ['C:/', 'C:/', ''],
    ['\\\\server\\share\\a', '\\\\server\\share', 'a'],
  ] as const) {
    t.same([folderOf(path), nameOf(path)], [folder, name], path)
  }
  t.same(['D:\\a\\b', '/a\\b'].map(portablePath), ['D:/a/b', '/a\\b'])
})
