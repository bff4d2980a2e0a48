// Asks for confirmation before an irreversible action.

import { addAbortSignal } from 'node:stream'
import { printable } from '@actorlog/user-io/text'
import { CommandError, usageError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { sameCommand } from './suggestion.ts'

/** Whether to proceed; `isSure` skips the question. */
export async function confirmed(io: Io, isSure: boolean, what: string): Promise<boolean> {
  if (isSure) return true
  if (io.stdin.isTTY !== true) {
    throw usageError(
      'deleting needs --yes when stdin is not a terminal',
      sameCommand(io, { add: ['--yes'] }),
    )
  }
  io.stderr.write(`${printable(what)}? [y/N] `)
  // Ends the read, which would not notice Ctrl-C.
  addAbortSignal(io.interrupted, io.stdin)
  try {
    for await (const chunk of io.stdin) {
      if (/^y(es)?$/i.test(String(chunk).trim())) return true
      throw new CommandError('nothing was deleted', { code: 'REFUSED', exitCode: exitCodes.usage })
    }
  } catch (error) {
    if (!io.interrupted.aborted) throw error
    const detail = { code: 'INTERRUPTED', exitCode: exitCodes.interrupted }
    throw new CommandError('interrupted: nothing was deleted', detail)
  }
  return false
}
