// Decides what is checked of a database's certificate, as the database's own client does.

import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { ServerAddress } from '@actorlog/chaos-run'
import type { TlsOptions } from './session.ts'

/** Throws if a file cannot be read. */
export function tlsOptions(
  { dialect, tls, tlsFiles }: ServerAddress,
  home: string = homedir(),
): TlsOptions {
  const usualCa = join(home, '.postgresql', 'root.crt')
  const isPostgres = dialect === 'postgres'
  const paths = { ...(isPostgres && existsSync(usualCa) && { ca: usualCa }), ...tlsFiles }
  const files = Object.entries(paths).map(([part, path]) => [part, readFileSync(path, 'utf8')])
  // With an authority at hand, psql takes `require` for `verify-ca`.
  const isImplied = isPostgres && tls === 'always' && paths.ca !== undefined
  // Without an authority, psql refuses `verify-ca`: any certificate of a public one would pass.
  const needsName = isPostgres && tls === 'verify-ca' && paths.ca === undefined
  return {
    rejectUnauthorized: tls === 'verified' || tls === 'verify-ca' || isImplied,
    verifyIdentity: tls === 'verified' || needsName,
    ...Object.fromEntries(files),
  }
}
