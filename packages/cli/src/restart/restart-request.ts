// `restart` ends a cluster as `stop` does, and leaves this request for its supervisor, which then starts the cluster
// again. So a cluster stays in its terminal, service or container, and its passwords never leave that process.

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isProcessAlive } from '@actorlog/io-node'
import { makeRunFolder, runFolder } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import type { Claim } from '../life/claim.ts'

/** Disposing the result withdraws the request, so that a later `stop` is final. */
export function requestRestart(env: Io['env'], claim: Claim): Disposable {
  makeRunFolder(env)
  const path = pathOf(env, claim)
  writeFileSync(path, String(process.pid), { mode: 0o600 })
  return { [Symbol.dispose]: () => rmSync(path, { force: true }) }
}

/** Removes the request. It counts only while its command waits, because a killed command withdraws nothing. */
export function takeRestartRequest(env: Io['env'], claim: Claim): boolean {
  const path = pathOf(env, claim)
  try {
    const pid = Number(readFileSync(path, 'utf8'))
    rmSync(path, { force: true })
    return pid > 0 && isProcessAlive(pid)
  } catch {
    // Nobody has asked.
    return false
  }
}

function pathOf(env: Io['env'], { id }: Claim): string {
  return join(runFolder(env), `.${id}.restart`)
}
