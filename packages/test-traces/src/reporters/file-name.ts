// The name of a test file, as it begins the names of its tests.
import { relative, sep } from 'node:path'

/** From the project's folder, and with the same slashes on every system. */
export function fileName(folder: string, path: string): string {
  return relative(folder, path).replaceAll(sep, '/')
}
