// Files that outlive their thread: whatever was written is there for the next one, and an end between any two
// stores leaves what was before or what was to be.
import { Worker } from 'node:worker_threads'
import * as fc from 'fast-check'
import t from 'tap'
import {
  type DiskMemory,
  type File,
  FileError,
  type Files,
  filesSuite,
  MemoryFiles,
  newDiskMemory,
  readWhole,
} from './index.ts'

const MIB = 1024 * 1024

/** Everything that is there: contents by path, folders as undefined. */
function contents(files: Files, folder = ''): Map<string, string | undefined> {
  const found = new Map<string, string | undefined>()
  const { files: names, folders } = files.list(`${folder}/`)
  for (const name of names) {
    const path = `${folder}/${name}`
    found.set(path, Buffer.from(readWhole(files, path) as Uint8Array).toString('hex'))
  }
  for (const name of folders) {
    found.set(`${folder}/${name}`, undefined)
    for (const [path, content] of contents(files, `${folder}/${name}`)) found.set(path, content)
  }
  return found
}

t.test('files are as old as their last change, or as the mounting of their disk', async (t) => {
  const disk = newDiskMemory(MIB)
  let timestamp = 1000
  const mount = (): Files => new MemoryFiles({ disk, timestamp: () => timestamp })
  mount().open('/a', 'create').write(Buffer.from('there'), 0)
  timestamp = 2000
  const files = mount()
  timestamp = 3000
  t.equal(files.modifiedAt('/a'), 2000)
  files.open('/a', 'update').write(Buffer.from('here'), 0)
  t.equal(files.modifiedAt('/a'), 3000)
})

type Act = (files: Files, open: Map<string, File>) => void

/** Random acts on few paths, with files that stay open. Each throws FileError or not, on any disk alike. */
function acts(bytesMax: number): fc.Arbitrary<Act> {
  const name = fc.constantFrom('a', 'b', 'c')
  const path = fc.oneof(
    name.map((n) => `/${n}`),
    fc.tuple(name, name).map(([f, n]) => `/${f}/${n}`),
  )
  const bytes = fc
    .nat(255)
    .chain((mark) =>
      fc.integer({ min: 1, max: bytesMax }).map((size) => new Uint8Array(size).fill(mark)),
    )
  const opened = (files: Files, open: Map<string, File>, at: string): File => {
    const file = open.get(at) ?? files.open(at, 'create')
    open.set(at, file)
    return file
  }
  return fc.oneof(
    {
      weight: 2,
      arbitrary: path.map(
        (at): Act =>
          (files) =>
            files.makeFolder(at),
      ),
    },
    {
      weight: 6,
      arbitrary: fc.tuple(path, bytes, fc.nat(2 * bytesMax)).map(([at, source, position]): Act => {
        return (files, open) => opened(files, open, at).write(source, position)
      }),
    },
    {
      weight: 2,
      arbitrary: fc.tuple(path, fc.nat(3 * bytesMax)).map(([at, size]): Act => {
        return (files, open) => opened(files, open, at).truncate(size)
      }),
    },
    fc.tuple(path, path).map(
      ([from, to]): Act =>
        (files) =>
          files.rename(from, to),
    ),
    path.map(
      (at): Act =>
        (files) =>
          files.remove(at),
    ),
    path.map(
      (at): Act =>
        (files) =>
          files.removeFolder(at),
    ),
    path.map(
      (at): Act =>
        (_, open) => {
          open.get(at)?.close()
          open.delete(at)
        },
    ),
  )
}

function outcome(act: () => void): string {
  try {
    act()
    return 'done'
  } catch (error) {
    if (error instanceof FileError) return error.code
    throw error
  }
}

t.test('files in shared memory pass the suite', async (t) => {
  for (const { name, run } of filesSuite) {
    t.test(name, async () => {
      const files = new MemoryFiles({ disk: newDiskMemory(4 * MIB) })
      files.makeFolder('/data')
      run(files, '/data')
    })
  }
})

t.test('mounted again and again, a disk is as files that were never left', async () => {
  const act = fc.oneof(
    { weight: 8, arbitrary: acts(400_000) },
    { weight: 1, arbitrary: fc.constant('mount' as const) },
  )
  await fc.assert(
    fc.property(fc.array(act, { maxLength: 60 }), (all) => {
      const disk = newDiskMemory(64 * MIB)
      const model = new MemoryFiles()
      let files = new MemoryFiles({ disk })
      const open = { model: new Map<string, File>(), files: new Map<string, File>() }
      for (const each of all) {
        if (each === 'mount') {
          files = new MemoryFiles({ disk })
          open.model.clear()
          open.files.clear()
          if (files.usedBytes !== model.usedBytes) return false
          continue
        }
        const wanted = outcome(() => each(model, open.model))
        if (outcome(() => each(files, open.files)) !== wanted) return false
      }
      const wanted = [...contents(model)]
      const isSame = JSON.stringify([...contents(files)]) === JSON.stringify(wanted)
      const again = contents(new MemoryFiles({ disk }))
      return isSame && JSON.stringify([...again]) === JSON.stringify(wanted)
    }),
    { numRuns: 60 },
  )
})

/** Whether nothing lies behind the end of any file. */
function endsInZeros(files: Files, found: ReadonlyMap<string, string | undefined>): boolean {
  return [...found].every(([path, content]) => {
    if (content === undefined) return true
    const file = files.open(path, 'update')
    const size = file.size()
    file.truncate(size + 100_000)
    const tail = new Uint8Array(100_000)
    file.read(tail, size)
    file.truncate(size)
    file.close()
    return tail.every((byte) => byte === 0)
  })
}

class Ended extends Error {}

/** Runs `act`, which ends before its n-th store that others see; true when it came to its own end. */
function endsBefore(n: number, act: () => void): boolean {
  const { store } = Atomics
  let left = n
  Atomics.store = ((...words: Parameters<typeof store>) => {
    if (left-- === 0) throw new Ended()
    return store(...words)
  }) as typeof store
  try {
    act()
    return true
  } catch (error) {
    if (error instanceof FileError) return true
    if (error instanceof Ended) return false
    throw error
  } finally {
    Atomics.store = store
  }
}

t.test('an end between any two stores leaves the old or the new', async () => {
  await fc.assert(
    fc.property(fc.array(acts(700), { maxLength: 12 }), acts(600_000), (before, last) => {
      for (let n = 0; ; n++) {
        const disk = newDiskMemory(16 * MIB)
        const files = new MemoryFiles({ disk })
        const open = new Map<string, File>()
        for (const each of before) outcome(() => each(files, open))
        const old = contents(files)
        const isDone = endsBefore(n, () => last(files, open))
        const left = contents(files)
        // From here on the disk is that of the next owner.
        const survived = new MemoryFiles({ disk })
        const found = contents(survived)
        if (!endsInZeros(survived, found)) return false
        if (isDone) return JSON.stringify([...found]) === JSON.stringify([...left])
        // What was open counts too: the model is made by the same acts.
        const model = new MemoryFiles()
        const modelOpen = new Map<string, File>()
        for (const each of [...before, last]) outcome(() => each(model, modelOpen))
        const wanted = contents(model)
        for (const path of new Set([...found.keys(), ...old.keys(), ...wanted.keys()])) {
          const content = found.get(path)
          const isWhole = content === old.get(path) || content === wanted.get(path)
          // A write that was under way may have changed bytes, as on any disk, but no others and no size.
          const lengths = [old.get(path)?.length, wanted.get(path)?.length, 0]
          if (!isWhole && !lengths.includes(content?.length)) return false
        }
      }
    }),
    { numRuns: 60 },
  )
})

t.test('a full disk says so, and has room again', async (t) => {
  const disk = newDiskMemory(2 * MIB)
  const files = new MemoryFiles({ disk })
  const file = files.open('/a', 'create')
  const block = new Uint8Array(256 * 1024).fill(7)
  const write = () => {
    for (let n = 0; n < 20; n++) file.write(block, n * block.length)
  }
  t.throws(write, { code: 'ENOSPC' })
  t.equal(file.size(), 2 * MIB)
  file.close()
  files.remove('/a')
  const next = files.open('/b', 'create')
  next.truncate(2 * MIB)
  t.ok(
    readWhole(files, '/b')?.every((byte) => byte === 0),
    'used memory comes back clean',
  )
  t.throws(() => next.write(block, 2 * MIB), { code: 'ENOSPC' })
})

t.test('a journal that has grown long is written anew', async (t) => {
  const disk = newDiskMemory(2 * MIB)
  const files = new MemoryFiles({ disk })
  files.makeFolder('/kept/deep')
  files.open('/kept/deep/x', 'create').write(Uint8Array.of(7), 300_000)
  for (let n = 0; n < 10_000; n++) {
    files.open(`/tmp-${n % 3}`, 'create').close()
    files.rename(`/tmp-${n % 3}`, '/checkpoint')
  }
  t.same([...contents(new MemoryFiles({ disk }))], [...contents(files)])
  const words = new Int32Array(disk[0] as SharedArrayBuffer, 0, 4)
  t.ok((words[2 + (words[1] as number)] as number) < 70_000)
})

t.test('a thread that is ended while it writes leaves what it had written', async (t) => {
  const disk: DiskMemory = newDiskMemory(64 * MIB)
  const program = `
    import { workerData, parentPort } from 'node:worker_threads'
    import { MemoryFiles, replaceWhole } from ${JSON.stringify(new URL('./index.ts', import.meta.url).href)}
    const files = new MemoryFiles({ disk: workerData.disk })
    const log = files.open('/log', 'create')
    for (let n = log.size() / 1000; ; n++) {
      log.write(new Uint8Array(1000).fill(n), n * 1000)
      replaceWhole(files, '/checkpoint', Uint8Array.of(n, n, n))
      if (n % 256 === 255) parentPort.postMessage(n)
    }`
  for (let round = 0; round < 5; round++) {
    const url = new URL(`data:text/javascript,${encodeURIComponent(program)}`)
    const worker = new Worker(url, { workerData: { disk } })
    await new Promise((resolve) => worker.once('message', resolve))
    await worker.terminate()
    const files = new MemoryFiles({ disk })
    const log = readWhole(files, '/log') as Uint8Array
    t.equal(log.length % 1000, 0)
    t.ok(log.every((byte, at) => byte === (Math.floor(at / 1000) & 255)))
    const last = log.length / 1000 - 1
    const [mark] = readWhole(files, '/checkpoint') as Uint8Array
    t.ok(mark === (last & 255) || mark === ((last - 1) & 255), 'the checkpoint is of then')
  }
})
