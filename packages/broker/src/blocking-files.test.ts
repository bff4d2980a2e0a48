// Every call of the door to the disk, and whether its thread says meanwhile that it waits.
import { type File, type Files, MemoryFiles } from '@actorlog/io-interfaces'
import t from 'tap'
import { blockingFiles } from './blocking-files.ts'

const WITHOUT_WAITING = ['removeFoldersInBackground']

t.test('a thread that waits for its disk says so, whatever it waits for', async (t) => {
  let isWaiting = false
  const called = new Map<string, boolean>()
  /** Whatever is called is noted, and whether the thread had said that it waits. */
  function watched<T extends object>(it: T): T {
    return new Proxy(it, {
      get(target, name) {
        const value: unknown = Reflect.get(target, name)
        if (typeof value !== 'function') return value
        return (...given: unknown[]) => {
          called.set(String(name), isWaiting)
          const result: unknown = value.apply(target, given)
          return name === 'open' ? watched(result as object) : result
        }
      },
    })
  }
  const files: Files = blockingFiles(watched(new MemoryFiles()), (section) => {
    isWaiting = true
    try {
      return section()
    } finally {
      isWaiting = false
    }
  })

  files.makeFolder('/data')
  const file: File = files.open('/data/a', 'create')
  file.write(new Uint8Array(4), 0)
  file.writeAll([new Uint8Array(4)], 4)
  t.equal(file.read(new Uint8Array(8), 0), 8)
  file.truncate(2)
  file.sync()
  t.equal(file.size(), 2)
  t.equal(file.path, '/data/a')
  file.close()
  files.rename('/data/a', '/data/b')
  t.ok(files.exists('/data/b') && files.modifiedAt('/data/b') >= 0)
  t.same(files.list('/data'), { files: ['b'], folders: [] })
  files.syncFolder('/data')
  files.syncInBackground(['/data'], () => {})
  files.space('/data')
  files.remove('/data/b')
  files.lock('/data').release()
  files.removeFolder('/data')
  files.makeFolder('/gone')
  files.removeFoldersInBackground(['/gone'], () => {})

  const doors = Object.keys(files)
  t.same(
    doors.filter((name) => !called.has(name)),
    [],
    'nothing was left out',
  )
  for (const [name, hasWaited] of called) t.equal(hasWaited, !WITHOUT_WAITING.includes(name), name)
})
