// Makes a case-sensitive Files door behave like the disks of other systems, so that storage and clusters can be tested
// against them anywhere.
//
//   case-insensitive   names keep their case, and are found in any case (macOS's default)
//   windows            the same, and: drive letters and backslashes; device names and <>:"|?* are refused; trailing
//                      dots and spaces are dropped; an open file cannot be replaced, nor its folder renamed or removed;
//                      a removed file blocks its name until it is closed

import { type File, FileError, type Files, type OpenMode } from './files.ts'
import { isDeviceName } from './name-rules.ts'
import { PathTree } from './path-tree.ts'
import { folderOf, nameOf } from './paths.ts'
import { removeFoldersNow, syncNow } from './whole-file.ts'

/** A kind of disk. */
export type DiskModel = 'case-insensitive' | 'windows'

/** Wraps `files`. With 'windows', the root of `files` is the drive `C:`, and there is no other drive. */
export function modelledFiles(files: Files, model: DiskModel): Files {
  const isWindows = model === 'windows'
  const opened = new PathTree<{ path: string }>()
  const stored = (path: string): string => storedPath(files, isWindows ? onDrive(path) : path)
  const expectClosed = (operation: string, path: string): void => {
    if (isWindows && opened.within(path).length > 0) throw new FileError('EPERM', operation, path)
  }
  const creatable = (operation: string, path: string): string => {
    const real = stored(path)
    if (!isWindows || files.exists(real)) return real
    if (real.split('/').some(isRefused)) throw new FileError('EINVAL', operation, path)
    if (real.startsWith(NO_DRIVE)) throw new FileError('ENOENT', operation, path)
    expectClosed(operation, real)
    return real
  }
  const own: Files = {
    open(path: string, mode: OpenMode): File {
      const entry = { path: mode === 'create' ? creatable('open', path) : stored(path) }
      const file = files.open(entry.path, mode)
      opened.add(entry.path, entry)
      return reportingClose(path, file, () => opened.delete(entry.path, entry))
    },
    exists: (path) => files.exists(stored(path)),
    list: (path) => files.list(stored(path)),
    makeFolder: (path) => files.makeFolder(creatable('makeFolder', path)),
    rename(from, to) {
      const [source, found] = [stored(from), creatable('rename', to)]
      const target = found === source ? `${folderOf(source)}/${nameOf(to)}` : found
      const moving = opened.within(source)
      if (moving.some(({ path }) => path !== source)) expectClosed('rename', source)
      if (found !== source) expectClosed('rename', target)
      files.rename(source, target)
      for (const entry of moving) {
        opened.delete(entry.path, entry)
        entry.path = target + entry.path.slice(source.length)
        opened.add(entry.path, entry)
      }
    },
    remove: (path) => files.remove(stored(path)),
    removeFolder(path) {
      expectClosed('removeFolder', stored(path))
      files.removeFolder(stored(path))
    },
    removeFoldersInBackground: (paths, done) => removeFoldersNow(own, paths, done),
    syncFolder: (path) => files.syncFolder(stored(path)),
    syncInBackground: (paths, done) => syncNow(own, paths, done),
    modifiedAt: (path) => files.modifiedAt(stored(path)),
    space: (path) => files.space(stored(path)),
    lock: (path) => files.lock(stored(path)),
  }
  return own
}

/** Where the paths of other drives lead: nothing can be created there. */
const NO_DRIVE = '/no-such-drive'

function onDrive(path: string): string {
  const rooted = path
    .replaceAll('\\', '/')
    .replace(/^c:/i, '')
    .replace(/^[a-z]:/i, NO_DRIVE)
  return rooted.split('/').map(withoutTrailingDots).join('/')
}

function withoutTrailingDots(name: string): string {
  let end = name.length
  while (end > 0 && '. '.includes(name.charAt(end - 1))) end--
  return end === 0 ? name : name.slice(0, end)
}

function isRefused(name: string): boolean {
  return isDeviceName(name) || /[<>:"|?*]/.test(name)
}

/** The path with each name that exists in the case in which it is stored. */
function storedPath(files: Files, path: string): string {
  const above = folderOf(path)
  if (above === path || files.exists(path)) return path
  const folder = storedPath(files, above)
  const name = nameOf(path)
  const listing = files.exists(folder) ? files.list(folder) : { files: [], folders: [] }
  const lower = name.toLowerCase()
  const found = [...listing.files, ...listing.folders].find((it) => it.toLowerCase() === lower)
  return `${folder === '/' ? '' : folder}/${found ?? name}`
}

function reportingClose(path: string, file: File, closed: () => void): File {
  return {
    path,
    read: (target, position) => file.read(target, position),
    write: (source, position) => file.write(source, position),
    writeAll: (sources, position) => file.writeAll(sources, position),
    truncate: (sizeBytes) => file.truncate(sizeBytes),
    sync: () => file.sync(),
    size: () => file.size(),
    close() {
      closed()
      file.close()
    },
  }
}
