// Paths as the Files door takes them: separated by '/', on Windows too, where they may begin with a drive or a server.

/** `C:\…`, `C:/…` or `\\server\…`. In any other path a backslash is part of a name. */
const WINDOWS_ABSOLUTE = /^(?:[a-z]:[\\/]|\\\\)/i
const DRIVE = /^[a-z]:$/i

/** The same path, separated by '/'. */
export function portablePath(path: string): string {
  return WINDOWS_ABSOLUTE.test(path) ? path.replaceAll('\\', '/') : path
}

/** The folder that contains `path`; a root contains itself. */
export function folderOf(path: string): string {
  const slash = portablePath(path).lastIndexOf('/')
  if (slash <= 0) return slash === 0 ? '/' : '.'
  const folder = path.slice(0, slash)
  // `C:` alone would be the current folder of that drive.
  return DRIVE.test(folder) ? path.slice(0, slash + 1) : folder
}

/** The last name of `path`. */
export function nameOf(path: string): string {
  return path.slice(portablePath(path).lastIndexOf('/') + 1)
}
