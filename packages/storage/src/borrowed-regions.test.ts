// A region of another thread's log has the batches that were chosen or none, and keeps no removed file open.
import {
  FileError,
  type Files,
  lendingFiles,
  limitOpenFiles,
  MemoryFiles,
  newFileChanges,
} from '@actorlog/io-interfaces'
import t from 'tap'
import { BorrowedRegions, type LentRegion, type Log, type LogRegion } from './index.ts'
import { batch, FOLDER, filled, NOW } from './log.test.kit.ts'

/** A log on one thread, and a sender on another that may borrow two files. */
function threads() {
  const disk = new MemoryFiles()
  const open = disk.open.bind(disk)
  disk.open = (path, mode) => Object.assign(open(path, mode), { prefetch: () => true })
  const lending = { changes: newFileChanges(), exclusive: <T>(section: () => T) => section() }
  const files = lendingFiles(limitOpenFiles(disk, 100), lending)
  const descriptors = { open: 0, opened: 0 }
  const limited = limitOpenFiles(disk, 4, (change) => {
    descriptors.open += change
    if (change > 0) descriptors.opened++
  })
  const sender = new BorrowedRegions(lendingFiles(limited, lending), () => {})
  return { disk, files, log: filled(25, files), sender, descriptors }
}

function lent(log: Log, offset: number, upTo = log.endOffset): [LentRegion, Uint8Array] {
  const slice = log.read(offset, { maxBytes: 1 << 20, upTo })
  const region = slice?.lend()?.region
  if (slice === undefined || region === undefined) throw new Error(`no region at ${offset}`)
  const wanted = new Uint8Array(slice.sizeBytes)
  slice.readInto(wanted)
  return [structuredClone(region), wanted]
}

function bytesOf(region: LogRegion | undefined): Uint8Array | undefined {
  const bytes = new Uint8Array(region?.length ?? 0)
  return region?.read(bytes, 0) ? bytes : undefined
}

function appendOthers(log: Log): void {
  for (let count = 0; count < 20; count++) log.append(batch({ valueBytes: 77 }), NOW)
}

const removals: Record<string, (log: Log, files: Files) => void> = {
  'a new start under the same name': (log) => {
    log.truncateFullyAndStartAt(0, NOW)
    appendOthers(log)
  },
  retention: (log) => {
    log.advanceLogStart(log.endOffset)
    log.retain({ retentionMs: -1, retentionBytes: -1, isDeleted: true }, NOW)
    log.removeDropped(100)
  },
  'a renamed folder': (log, files) => {
    files.rename(FOLDER, '/data/other')
    log.followTo('/data/other')
  },
  'a deleted topic': (log, files) => {
    log.close(false)
    files.removeFolder(FOLDER)
  },
}

for (const [name, change] of Object.entries(removals)) {
  t.test(`a region outlives ${name}, and its file is closed`, async (t) => {
    const { files, log, sender, descriptors } = threads()
    const [place, wanted] = lent(log, 2)
    const region = sender.take(place)
    change(log, files)
    t.same(bytesOf(region), wanted)
    sender.sweep()
    t.same([bytesOf(region), descriptors.open], [wanted, 0])
  })

  t.test(`a region that arrives after ${name} is refused`, async (t) => {
    const { files, log, sender, descriptors } = threads()
    const [place] = lent(log, 2)
    change(log, files)
    t.same([sender.take(place), descriptors.open], [undefined, 0])
  })
}

t.test(
  'a truncation ends the regions that it meets; earlier and later ones are whole',
  async (t) => {
    const { log, sender } = threads()
    const [[below, wantedBelow], [across]] = [lent(log, 0, 4), lent(log, 2)]
    const held = [sender.take(below), sender.take(across)]
    log.truncateTo(4, NOW)
    appendOthers(log)
    const [later, wantedLater] = lent(log, 2)
    held.push(sender.take(later))
    t.same(held.map(bytesOf), [wantedBelow, undefined, wantedLater])
    t.equal(sender.take(across), undefined)
  },
)

t.test('regions share a descriptor, which is closed once it is idle', async (t) => {
  const { log, sender, descriptors } = threads()
  const held = [0, 2].map((offset) => sender.take(lent(log, offset)[0]))
  for (let count = 0; count < 3; count++) sender.sweep()
  t.same(descriptors, { open: 1, opened: 1 })
  for (const region of held) region?.release()
  sender.sweep()
  t.same([descriptors.open, sender.isEmpty], [0, true])
})

t.test('without a free descriptor, an idle file gives way and a busy one does not', async (t) => {
  const { log, sender } = threads()
  const [first] = [0, 30].map((offset) => sender.take(lent(log, offset)[0]))
  const [third, wanted] = lent(log, 48)
  t.equal(sender.take(third), undefined)
  first?.release()
  t.same(bytesOf(sender.take(third)), wanted)
})

t.test(
  'batches that could not be read are left to their partition, which meets the cause',
  async (t) => {
    const { disk, log, sender } = threads()
    const [[broken], [other]] = [lent(log, 2), lent(log, 4)]
    const open = disk.open
    disk.open = (path, mode) =>
      Object.assign(open(path, mode), {
        read() {
          throw new FileError('EIO', 'read', path)
        },
      })
    t.equal(bytesOf(sender.take(broken)), undefined)
    disk.open = open
    for (let count = 0; count < 3; count++) sender.sweep()
    t.ok(bytesOf(sender.take(other)), 'other batches are still sent from the file')
    t.equal(sender.take(broken), undefined, 'the next fetch gets no region')
    t.ok(bytesOf(sender.take(broken)), 'the partition has read them, so the failure has passed')
  },
)
