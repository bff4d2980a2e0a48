// Describes errors of the operating system: a missing file, a folder without permission.

import { systemCodeOf } from '@actorlog/io-node'

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EDQUOT: 'the disk quota is used up',
  EISDIR: 'it is a directory, not a file',
  ENOENT: 'no such file or directory',
  ENOSPC: 'the disk is full',
  ENOTDIR: 'not a directory',
  EPERM: 'permission denied',
  EROFS: 'read-only file system',
}

/** A text such as `/data: permission denied (EACCES)`; undefined for any other error. */
export function systemErrorText(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined
  const code = systemCodeOf(error)
  const { path, operation } = error as { path?: unknown; operation?: unknown }
  if (typeof code !== 'string' || typeof path !== 'string') return undefined
  const isRefused = operation === 'makeFolder' && code === 'ENOENT'
  const reason = isRefused ? 'cannot create a directory there' : REASONS[code]
  return reason === undefined ? undefined : `${path}: ${reason} (${code})`
}

/** What a code such as ENOENT means. */
export function systemReason(code: string): string | undefined {
  return REASONS[code]
}
