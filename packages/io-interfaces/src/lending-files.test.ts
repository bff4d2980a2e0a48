// A borrower gets the bytes that were lent, or none.
import t from 'tap'
import { newFileChanges } from './file-changes.ts'
import type { BorrowedFile, File, FileLoan, Files } from './files.ts'
import { lendingFiles } from './lending-files.ts'
import { limitOpenFiles } from './limited-files.ts'
import { MemoryFiles } from './memory-files.ts'

const PATH = '/folder/file'

/** Two threads' doors to one disk, whose transfers take everything. `locked` says of each if it held the lock. */
function threads() {
  const disk = new MemoryFiles()
  const open = disk.open.bind(disk)
  const locked: boolean[] = []
  let isLocked = false
  const transferTo: File['transferTo'] = (_socket, _position, length) => {
    locked.push(isLocked)
    return length
  }
  disk.open = (path, mode) => Object.assign(open(path, mode), { transferTo })
  const exclusive = <Result>(section: () => Result): Result => {
    isLocked = true
    const result = section()
    isLocked = false
    return result
  }
  const changes = newFileChanges()
  const door = () => lendingFiles(limitOpenFiles(disk, 4), { changes, exclusive })
  const [lender, borrower] = [door(), door()]
  const file = written(lender, PATH, 1)
  const loan = file.lend?.() as FileLoan
  return { lender, borrower, file, locked, borrow: () => borrower.borrow?.(loan) as BorrowedFile }
}

function written(files: Files, path: string, byte: number): File {
  files.makeFolder('/folder')
  const file = files.open(path, 'create')
  file.write(new Uint8Array(10).fill(byte), 0)
  return file
}

/** The first `length` bytes as text, and how many of them a transfer takes. */
function first(file: BorrowedFile, length: number): unknown[] {
  const bytes = new Uint8Array(length)
  return [bytes.subarray(0, file.read(bytes, 0)).join(''), file.transferTo?.(1, 0, length)]
}

const NONE = ['', 0]
const ALL = ['1111111111', 10]

t.test('a truncation ends the bytes behind it, and only those', async (t) => {
  const { lender, file, borrow, locked } = threads()
  const borrowed = borrow()
  written(lender, '/folder/other', 2).truncate(0)
  file.truncate(10)
  t.same([borrowed.hasChanged(), first(borrowed, 10)], [false, ALL])
  file.truncate(4)
  file.write(new Uint8Array(6).fill(2), 4)
  t.same([borrowed.hasChanged(), first(borrowed, 5), first(borrowed, 4)], [true, NONE, ['1111', 4]])
  t.same(locked, [true, true])
})

const moves: Record<string, (files: Files) => void> = {
  'is removed': (files) => files.remove(PATH),
  'is renamed': (files) => files.rename(PATH, '/folder/old'),
  'is replaced': (files) => files.rename(written(files, '/folder/new', 2).path, PATH),
  'loses its folder': (files) => files.removeFolder('/folder'),
  'loses its folder in the background': (files) =>
    files.removeFoldersInBackground(['/folder'], () => {}),
  'moves with its folder': (files) => files.rename('/folder', '/old'),
}

for (const [name, move] of Object.entries(moves)) {
  t.test(`a file that ${name} is not mistaken for its successor`, async (t) => {
    const { lender, borrower, borrow } = threads()
    const early = borrow()
    move(lender)
    written(lender, PATH, 2)
    // More than the borrower may keep open.
    for (let count = 0; count < 8; count++) written(borrower, `/${count}`, 3)
    t.same([early.hasChanged(), first(early, 10), first(borrow(), 10)], [true, ALL, NONE])
  })
}

t.test('a truncation under a new name counts', async (t) => {
  const { lender, file, borrow } = threads()
  const borrowed = borrow()
  lender.rename('/folder', '/old')
  file.truncate(0)
  file.write(new Uint8Array(10).fill(2), 0)
  t.same(first(borrowed, 10), NONE)
})

t.test('a truncation is not forgotten behind very many other changes', async (t) => {
  const { lender, file, borrow } = threads()
  const borrowed = borrow()
  file.truncate(0)
  file.write(new Uint8Array(10).fill(2), 0)
  written(lender, '/other', 2).close()
  for (let count = 0; count < 10_000; count++) lender.rename('/other', '/other')
  t.same(first(borrowed, 10), NONE)
})

t.test('a revoked loan gives nothing', async (t) => {
  const { lender, borrow } = threads()
  const borrowed = borrow()
  lender.revokeLoans?.()
  t.same(first(borrowed, 10), NONE)
})

t.test('borrowed files take at most half of the descriptors', async (t) => {
  const { borrow } = threads()
  const [one] = [borrow(), borrow()]
  t.throws(borrow, { code: 'EMFILE' })
  one.close()
  t.same(first(borrow(), 10), ALL)
})
