// Folders for secrets, such as the token of a cluster or the key of the local authority.

import { chmodSync, existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { nodeFiles } from './files.ts'

/** The system, the administrators, and the owner of each file. */
const ADMITTED = ['S-1-5-18', 'S-1-5-32-544', 'S-1-3-4']

/** Creates a folder that only its owner can read, or makes it so. */
export function makePrivateFolder(folder: string): void {
  const isNew = !existsSync(folder)
  // Node's own recursive `mkdir` never returns for a path below `/proc`.
  if (isNew) nodeFiles.makeFolder(folder)
  if (process.platform !== 'win32') restrictMode(folder)
  else if (isNew) restrictAccess(folder)
}

/** A folder of another user, such as a container's volume, has the mode that its owner has chosen. */
function restrictMode(folder: string): void {
  const { mode, uid } = statSync(folder)
  if ((mode & 0o077) !== 0 && uid === process.getuid?.()) chmodSync(folder, mode & 0o700)
}

/** Windows ignores modes: a file inherits its folder's access list. */
function restrictAccess(folder: string): void {
  const icacls = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'icacls.exe')
  const grants = ADMITTED.map((id) => `*${id}:(OI)(CI)F`)
  const words = [folder, '/inheritance:r', '/grant:r', ...grants]
  // Loaded on demand: only Windows needs it.
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  if (spawnSync(icacls, words, { stdio: 'ignore', windowsHide: true }).status === 0) return
  process.emitWarning(`other users of this machine may be able to read the secrets in ${folder}`, {
    code: 'ACTORLOG_NOT_PRIVATE',
  })
}
