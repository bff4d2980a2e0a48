// A cluster in the foreground writes its lines to the log file too, so that `logs` works from another terminal.

import { appendFileSync, rmSync, writeFileSync } from 'node:fs'
import type { Warn } from '@actorlog/user-io'
import { changesFile, logFile } from '@actorlog/user-io/state-folder'
import { systemErrorText } from '@actorlog/user-io/text'
import { readRunFile } from '../control/run-file.ts'
import type { Io, Out } from '../io.ts'
import { emptyChanges } from './change-log.ts'

/** Under a service manager, the cluster runs for months, and its output is kept elsewhere. */
const BYTES_MAX = 16 * 2 ** 20

/** Begins the log anew, and removes the changes that belong between its lines. */
export function emptyLog(env: Io['env'], name: string, firstLine = ''): void {
  writeFileSync(logFile(env, name), firstLine, { mode: 0o600 })
  rmSync(changesFile(env, name), { force: true })
}

/** An environment whose stdout and stderr are the cluster's log file. */
export function logCopy(io: Io, name: string, warn: Warn, bytesMax: number = BYTES_MAX): Io {
  const path = logFile(io.env, name)
  let bytes = 0
  const attempt = (write: () => void): void => {
    try {
      write()
    } catch (error) {
      warn(`'actorlog logs' will miss lines: ${systemErrorText(error) ?? String(error)}`)
    }
  }
  // A run file is left only by a crash, and the log then says why.
  if (readRunFile(io.env, name) === undefined) attempt(() => emptyLog(io.env, name))
  const file: Out = {
    write(text, done) {
      attempt(() => {
        if (bytes > bytesMax) {
          emptyLog(io.env, name, `the log had ${bytes} bytes, and was emptied\n`)
          emptyChanges(changesFile(io.env, name), 0, 'the log was emptied')
          bytes = 0
        }
        appendFileSync(path, text, { mode: 0o600 })
        bytes += Buffer.byteLength(text)
      })
      done?.()
      return true
    },
    once: () => {},
  }
  return { ...io, env: { ...io.env, FORCE_COLOR: '0' }, stdout: file, stderr: file }
}
