// Packs the folders that a release has written.
import { execFileSync } from 'node:child_process'

/** The archive is the same whoever packs it, and the holes of preallocated indexes take no room. */
const NEUTRAL = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--sparse']

/** Writes these folders of `parent` to a `.tar.gz`. */
export function writeArchive(archive: string, parent: string, ...folders: string[]): void {
  execFileSync('tar', [...NEUTRAL, '-czf', archive, '-C', parent, ...folders])
}
