// Power failure against a small model that keeps every state a file and its folder ever had; damage that heals; and the
// bound on what is kept for changes that nobody syncs.
import * as fc from 'fast-check'
import t from 'tap'
import { type File, MemoryFiles, type Random, readWhole } from './index.ts'
import { MemoryBytes } from './memory-bytes.ts'
import { MemoryOverlay, PATCHES_MAX } from './memory-overlay.ts'
import { type SurvivingChanges, UNSYNCED_CHANGES_MAX, UnsyncedBytes } from './memory-unsynced.ts'

const NAMES = ['a', 'b', 'c'] as const
type Name = (typeof NAMES)[number]

type Step =
  | { readonly type: 'write'; readonly name: Name; readonly at: number; readonly length: number }
  | { readonly type: 'truncate'; readonly name: Name; readonly at: number }
  | { readonly type: 'sync'; readonly name: Name }
  | { readonly type: 'remove'; readonly name: Name }
  | { readonly type: 'forget'; readonly name: Name }
  | { readonly type: 'rename'; readonly name: Name; readonly to: Name }
  | { readonly type: 'syncFolder' }

const aName = fc.constantFrom(...NAMES)
const aPlace = fc.integer({ min: 0, max: 2000 })
const aStep: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      type: fc.constant('write' as const),
      name: aName,
      at: aPlace,
      length: fc.integer({ min: 1, max: 1500 }),
    }),
  },
  fc.record({ type: fc.constant('truncate' as const), name: aName, at: aPlace }),
  {
    weight: 3,
    arbitrary: fc.record({ type: fc.constantFrom('sync', 'remove', 'forget'), name: aName }),
  },
  fc.record({ type: fc.constant('rename' as const), name: aName, to: aName }),
  { weight: 2, arbitrary: fc.record({ type: fc.constant('syncFolder' as const) }) },
)
const aLoss: fc.Arbitrary<SurvivingChanges> = fc.constantFrom('nothing', 'prefix', 'subset', 'torn')

/** A file, as everything it was since its last sync, oldest first. */
type FileStates = Uint8Array[]
/** The names of the folder, as everything they were since it was synced. */
type Names = ReadonlyMap<Name, FileStates>

t.test('after a power failure there is what the model allows', async () => {
  await fc.assert(
    fc.property(fc.array(aStep, { maxLength: 30 }), aLoss, fc.nat(), (steps, keeps, seed) => {
      const files = new MemoryFiles({ powerLoss: true })
      const names = play(files, steps)
      // Before: readers see the newest of everything.
      for (const [name, states] of names.at(-1) as Names) same(files, name, states.at(-1))
      files.losePower(sequence(seed), keeps)
      const found = files.list('/').files
      const allowed = keeps === 'nothing' ? names.slice(0, 1) : names
      const those = allowed.filter((each) => [...each.keys()].sort().join() === found.join())
      if (those.length === 0) throw new Error(`these names never were: ${found}`)
      if (!those.some((each) => found.every((name) => isAllowed(files, each, name, keeps)))) {
        throw new Error('bytes that never were')
      }
      const used = found.reduce((sum, name) => sum + (readWhole(files, `/${name}`)?.length ?? 0), 0)
      if (files.usedBytes !== used) throw new Error('the used bytes are counted')
    }),
    { numRuns: 300 },
  )
})

function play(files: MemoryFiles, steps: readonly Step[]): Names[] {
  let names: Names[] = [new Map()]
  let content = 0
  for (const step of steps) {
    const current = new Map(names.at(-1) as Names)
    if (step.type === 'syncFolder') {
      files.syncFolder('/')
      names = [current]
      continue
    }
    const { name } = step
    const states = current.get(name)
    if (step.type === 'rename' || step.type === 'remove') {
      if (states === undefined || (step.type === 'rename' && step.to === name)) continue
      current.delete(name)
      if (step.type === 'remove') files.remove(`/${name}`)
      else {
        files.rename(`/${name}`, `/${step.to}`)
        current.set(step.to, states)
      }
      names.push(current)
      continue
    }
    const file = files.open(`/${name}`, 'create')
    const known = states ?? [new Uint8Array(0)]
    if (states === undefined) names.push(current.set(name, known))
    if (step.type === 'forget') {
      file.forget()
      known.splice(1)
    } else if (step.type === 'sync') {
      file.sync()
      known.splice(0, known.length - 1)
    } else known.push(change(file, known.at(-1) as Uint8Array, step, (content % 250) + 1))
    content++
    file.close()
  }
  return names
}

/** The content afterwards. */
function change(
  file: File,
  before: Uint8Array,
  step: Extract<Step, { readonly at: number }>,
  content: number,
): Uint8Array {
  const end = step.type === 'write' ? step.at + step.length : step.at
  const after = new Uint8Array(step.type === 'write' ? Math.max(end, before.length) : end)
  after.set(before.subarray(0, after.length))
  if (step.type === 'truncate') file.truncate(end)
  else {
    file.write(new Uint8Array(step.length).fill(content), step.at)
    after.fill(content, step.at, end)
  }
  return after
}

function isAllowed(
  files: MemoryFiles,
  names: Names,
  name: string,
  keeps: SurvivingChanges,
): boolean {
  const states = names.get(name as Name) as FileStates
  const found = readWhole(files, `/${name}`) as Uint8Array
  const [durable] = states as [Uint8Array]
  if (keeps === 'nothing') return Buffer.compare(found, durable) === 0
  if (keeps === 'prefix') return states.some((state) => Buffer.compare(found, state) === 0)
  const longest = Math.max(...states.map(({ length }) => length))
  return (
    found.length <= longest &&
    found.every((byte, at) => byte === 0 || states.some((state) => state[at] === byte)) &&
    // What never changed since the sync is as it was.
    found.every(
      (byte, at) => !states.every((state) => state[at] === durable[at]) || byte === durable[at],
    )
  )
}

function same(files: MemoryFiles, name: string, wanted: Uint8Array | undefined): void {
  const found = readWhole(files, `/${name}`)
  if (wanted === undefined || found === undefined) throw new Error(`${name} is there`)
  if (Buffer.compare(found, wanted) !== 0) throw new Error(`${name} is as it was written`)
}

t.test(
  'a file that is synced without its folder has no name; a folder alone has no bytes',
  async (t) => {
    const files = new MemoryFiles({ powerLoss: true })
    files.makeFolder('/d')
    files.syncFolder('/')
    const [synced, named] = [files.open('/d/synced', 'create'), files.open('/e', 'create')]
    synced.write(Uint8Array.of(1), 0)
    synced.sync()
    files.syncFolder('/')
    named.write(Uint8Array.of(2), 0)
    files.losePower(sequence(1), 'nothing')
    t.same(files.list('/d').files, [])
    t.same(readWhole(files, '/e'), new Uint8Array(0))
  },
)

t.test('every kind of loss keeps something else', async (t) => {
  const outcomes = (keeps: SurvivingChanges): Set<string> => {
    const seen = new Set<string>()
    for (let seed = 0; seed < 200; seed++) {
      const files = new MemoryFiles({ powerLoss: true })
      const file = files.open('/a', 'create')
      file.truncate(1536)
      file.sync()
      files.syncFolder('/')
      file.write(new Uint8Array(1024).fill(1), 0)
      file.write(new Uint8Array(512).fill(2), 1024)
      files.losePower(sequence(seed), keeps)
      const bytes = readWhole(files, '/a') as Uint8Array
      seen.add([bytes[0], bytes[512], bytes[1024]].join(''))
    }
    return seen
  }
  t.same([...outcomes('nothing')], ['000'])
  t.same([...outcomes('prefix')].sort(), ['000', '110', '112'])
  t.same([...outcomes('subset')].sort(), ['000', '002', '110', '112'])
  t.equal(outcomes('torn').size, 8, 'each sector by itself')
})

t.test('damage covers the truth, stays in its place, outlives power and heals', async (t) => {
  const files = new MemoryFiles({ powerLoss: true })
  const file = files.open('/a', 'create')
  file.write(Uint8Array.of(1, 2, 3, 4, 5, 6), 0)
  file.sync()
  files.syncFolder('/')
  t.ok(file.patch(1, Uint8Array.of(9, 9, 9)))
  t.ok(file.patch(5, Uint8Array.of(8), 'powerLoss'))
  const read = () => [...(readWhole(files, '/a') as Uint8Array)]
  t.same(read(), [1, 9, 9, 9, 5, 6])
  file.write(Uint8Array.of(7), 2)
  t.same(read(), [1, 9, 7, 9, 5, 6], 'a write heals what it covers, and no more')
  const copy = files.copy()
  const durable = files.copy('durable')
  files.losePower(sequence(1), 'nothing')
  t.same(read(), [1, 9, 3, 9, 5, 8], 'the healing write was not synced')
  t.same([...(readWhole(copy, '/a') as Uint8Array)], [1, 9, 7, 9, 5, 6])
  t.same([...(readWhole(durable, '/a') as Uint8Array)], read(), 'seen before it happened')
  t.notOk(files.copy('durable', (name) => name !== 'a').exists('/a'), 'nobody wants it')
  const overlay = new MemoryOverlay()
  for (let at = 0; at < PATCHES_MAX; at++) overlay.patch(2 * at, Uint8Array.of(1))
  t.notOk(overlay.patch(0, Uint8Array.of(1)), 'damage has a bound')
})

t.test('a process that ends loses its handles and locks, and no bytes', async (t) => {
  const files = new MemoryFiles({ powerLoss: true })
  const file = files.open('/a', 'create')
  file.write(Uint8Array.of(1), 0)
  files.lock('/')
  files.endLife()
  t.throws(() => file.size(), { code: 'EBADF' })
  files.lock('/')
  t.same(readWhole(files, '/a'), Uint8Array.of(1))
})

t.test('an older state can be read, as far back as it is known', async (t) => {
  const file = new MemoryFiles({ powerLoss: true }).open('/a', 'create')
  file.write(Uint8Array.of(1, 1), 0)
  file.write(Uint8Array.of(2, 2, 2), 0)
  const target = new Uint8Array(3)
  t.equal(file.readBefore(target, 0, 1), 2)
  t.same(target, Uint8Array.of(1, 1, 0))
  t.equal(file.readBefore(target, 0, 5), 0)
  file.sync()
  t.equal(file.readBefore(target, 0, 1), 3)
})

t.test('what is kept for unsynced changes is bounded, however many there are', async (t) => {
  const bytes = new MemoryBytes()
  const unsynced = new UnsyncedBytes()
  const piece = new Uint8Array(100)
  let mostChanges = 0
  let mostReplaced = 0
  for (let n = 0; n < 60_000; n++) {
    const position = n % 3 === 0 ? (n * 37) % 100_000 : bytes.size
    unsynced.write(bytes, position, piece.length)
    bytes.write(piece, position)
    mostChanges = Math.max(mostChanges, unsynced.count)
    mostReplaced = Math.max(mostReplaced, unsynced.replacedBytes)
  }
  t.ok(mostChanges <= UNSYNCED_CHANGES_MAX, `${mostChanges} changes`)
  t.ok(mostReplaced <= 1024 * 1024, `${mostReplaced} bytes`)
  const appends = new UnsyncedBytes()
  for (let at = 0; at < 1000; at++) appends.write(bytes, bytes.size + 100 * at, 100)
  t.equal(appends.replacedBytes, 0, 'appends keep nothing')
  unsynced.clear()
  unsynced.truncate(bytes, 0)
  t.equal(unsynced.count, 0, 'a cut that is too large to be kept counts as written back')
})

/** Draws that differ from seed to seed: a small multiplicative generator. */
function sequence(seed: number): Random {
  let state = ((seed % 1_000_000) + 1) * 48271
  const below = (bound: number): number => {
    state = (state * 48271) % 2147483647
    return state % bound
  }
  return {
    below,
    next: () => below(1 << 20) / (1 << 20),
    bytes: (length) => new Uint8Array(length),
  }
}

t.test(
  'the bytes of a failed sync stay readable, and reach the disk only if written again',
  async (t) => {
    const left = (writeAgain: 'no' | 'unsynced' | 'synced') => {
      const files = new MemoryFiles({ powerLoss: true })
      const file = files.open('/a', 'create')
      files.syncFolder('/')
      file.write(Uint8Array.of(1, 2), 0)
      file.sync()
      file.write(Uint8Array.of(3, 4), 1)
      file.failSync()
      file.write(Uint8Array.of(5), 3)
      file.sync()
      files.endLife()
      const again = files.open('/a', 'update')
      const bytes = new Uint8Array(4)
      again.read(bytes, 0)
      t.same([...bytes], [1, 3, 4, 5])
      if (writeAgain !== 'no') again.write(bytes, 0)
      if (writeAgain !== 'unsynced') again.sync()
      files.losePower()
      files.open('/a', 'read').read(bytes, 0)
      return [...bytes]
    }
    t.same(left('no'), [1, 2, 0, 5])
    t.same(left('unsynced'), [1, 2, 0, 5])
    t.same(left('synced'), [1, 3, 4, 5])
  },
)
