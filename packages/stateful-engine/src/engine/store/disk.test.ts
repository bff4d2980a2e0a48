// Damaged files are found before LMDB gets them, and whole ones are not taken for damaged.
import { deepStrictEqual, equal, throws } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { searchSize } from '@actorlog/assert/long-tests'
import { WITH_LMDB } from '@actorlog/assert/wine-limits'
import { nodeClock } from '@actorlog/io-node'
import { hashOf } from '@actorlog/io-node/byte-strings'
import t from 'tap'
import { damageIn, LmdbDisk, loadLmdb } from './disk.ts'
import { PartitionStore } from './partition-store.ts'
import { checkRoom } from './state-files.ts'

const HEADERS = [undefined, { version: '2' }, { version: '3' }]
const root = t.testdir()
const whole = join(root, 'whole')
const damage = (path: string) => damageIn(path, nodeClock, async () => {})
let draws = 0
const below = (limit: number) => (hashOf(`${draws++} draws`) >>> 4) % limit

function change(disk: LmdbDisk, count: number) {
  const store = new PartitionStore(disk)
  for (let done = 0; done < count; done++) {
    const number = below(300)
    const key = `${String.fromCharCode(number % 256)}${number}`.padEnd(number % 50 ? 0 : 1500, 'k')
    const value = `${draws}`.padEnd(below(20) === 0 ? below(12_000) : below(100), 'v')
    if (below(4) === 0) store.delete(key)
    else store.put(key, { value, headers: HEADERS[below(3)] })
  }
  store.committed(store.takeChanges())
  store.save('id', 7n)
}

function copy(name: string) {
  const path = join(root, name)
  cpSync(whole, path, { recursive: true })
  return path
}

t.test('a file that LMDB has written is whole', WITH_LMDB, async (t) => {
  const disk = new LmdbDisk(whole, 'first')
  for (let round = 0; round < searchSize(20, 60); round++) {
    if (round === 5) disk.clear()
    change(disk, 1 + below(400))
    equal(await damage(whole), undefined)
  }
  disk.close()
  t.pass()
})

t.test('damage to any page is found, or changes nothing', WITH_LMDB, async (t) => {
  const bytes = readFileSync(join(whole, 'data.mdb'))
  const original = new LmdbDisk(copy('original'), 'second')
  const entries = original.range('', Infinity)
  original.close()
  let found = 0
  for (let round = 0; round < searchSize(100, 400); round++) {
    const path = join(root, `round-${round}`)
    const damaged = Buffer.from(bytes)
    const page = 4096 * (round % (bytes.length / 4096))
    const at = page + below([32, 168, 4096][below(3)] ?? 0)
    if (below(4) === 0) damaged.fill(below(2) * 255, at, page + 4096)
    else damaged.writeUInt8(damaged.readUInt8(at) ^ (1 << below(8)), at)
    mkdirSync(path)
    writeFileSync(join(path, 'data.mdb'), damaged)
    if ((await damage(path)) !== undefined) found++
    else {
      const disk = new LmdbDisk(path, 'third')
      // Without its newer meta page, a file is an older copy.
      if (page >= 8192) deepStrictEqual(disk.range('', Infinity), entries)
      change(disk, 30)
      disk.close()
      equal(await damage(path), undefined)
    }
    rmSync(path, { recursive: true })
  }
  t.ok(found > 10)
})

t.test('files that are cut short or foreign are found', WITH_LMDB, async (t) => {
  const path = copy('cut')
  for (const size of [20_000, 8192, 100]) {
    truncateSync(join(path, 'data.mdb'), size)
    t.match(await damage(path), /cut short/)
  }
  const foreign = loadLmdb().open({ path: join(root, 'foreign'), overlappingSync: false })
  foreign.putSync('theirs', 1)
  await foreign.close()
  t.match(await damage(join(root, 'foreign')), /foreign keys/)
  mkdirSync(join(root, 'nested', 'lock.mdb'), { recursive: true })
  t.match(await damage(join(root, 'nested')), /directory/)
  throws(() => checkRoom(root, 2 ** 60), { code: 'ENOSPC' })
})

// Windows does not shorten a file that is mapped.
t.test(
  'a file that is damaged while it is open',
  { skip: process.platform === 'win32' && 'not on Windows' },
  async (t) => {
    for (const file of ['data.mdb', 'lock.mdb']) {
      for (const content of ['', 'garbage'.repeat(3000)]) {
        const path = copy(`open-${file}-${content.length}`)
        const disk = new LmdbDisk(path, 'fourth')
        disk.range('', 1)
        writeFileSync(join(path, file), content)
        t.throws(() => disk.checkOwner(), /its files were changed/)
        t.throws(() => disk.get('a'), /its files were changed/)
        disk.close()
        await new Promise(setImmediate)
        if (file === 'data.mdb') continue
        const next = new LmdbDisk(path, 'fifth')
        t.equal(next.range('', 1).length, 1)
        next.close()
      }
    }
  },
)

// The binary for N-API, which most platforms use, replaces its one read buffer for a value of more than 16 MiB. That is
// safe only because lmdb lets the first copy of its JavaScript open all databases.
t.test("an application's lmdb as an ES module leaves our reads right", WITH_LMDB, async (t) => {
  for (const first of ['ours', 'theirs']) {
    const program = `Object.defineProperty(process.versions, 'modules', { value: '0' })
      const lmdb = await import('${import.meta.resolve('lmdb')}')
      const { LmdbDisk } = await import('${import.meta.resolve('./disk.ts')}')
      const open = () => lmdb.open(process.argv[1] + '-theirs', { encoding: 'binary', noSync: true })
      const early = ${first === 'theirs'} && open()
      const disk = new LmdbDisk(process.argv[1], 'token')
      const theirs = early || open()
      disk.save(new Map([['a', { value: 'A' }], ['b', { value: 'B' }]]), {})
      theirs.putSync('large', Buffer.alloc(17 * 2 ** 20, 7))
      const reads = [disk.get('a').value, theirs.getBinaryFast('large')[0], disk.get('b').value]
      console.log(lmdb.v8AccelerationEnabled, ...reads)`
    const words = ['--input-type=module', '-e', program, join(root, `first-${first}`)]
    t.equal(execFileSync(process.execPath, words, { encoding: 'utf8' }), 'false A 7 B\n')
  }
})
