// How a command answers while a part of the cluster is unavailable: it prints what can be had, and names the rest on
// stderr. An unknown value is `-` or null, with a warning. Missing items have no mark, so they change the exit code.

import type { Client } from '@actorlog/client'
import { type PartialAnswer, type PartialCall, Unavailable } from '@actorlog/operations'
import { CommandError } from './command-error.ts'
import type { RunFile } from './control/run-file.ts'
import { exitCodes } from './exit-codes.ts'
import type { Globals } from './globals.ts'
import type { Io } from './io.ts'
import { warner } from './output/warning.ts'
import { withClient } from './session.ts'

/** As `withClient`. `print` writes the output, after which the missing parts are reported. */
export async function withPartialAnswer(
  io: Io,
  globals: Globals,
  print: (client: Client, partial: PartialAnswer, run: RunFile | undefined) => Promise<void>,
): Promise<void> {
  const [values, items] = [new Unavailable(), new Unavailable()]
  await withClient(io, globals, (client, cutoff, run) => {
    const call = ({ add }: Unavailable): PartialCall => ({
      timeout: Math.min(globals.timeoutMs, cutoff.remainingMs),
      onUnavailable: add,
    })
    return print(client, { values: () => call(values), items: () => call(items) }, run)
  })
  if (values.text !== undefined) warner(io, globals)(`some values are unknown: ${values.text}`)
  if (items.text !== undefined) throw incomplete(items.text)
}

/** For `onUnavailable`, where a part is of no use. */
export function refuse(error: Error): never {
  throw error
}

/** The error that ends a command whose output lacks rows or records. */
export function incomplete(missing: string): CommandError {
  return new CommandError(`the output is incomplete: ${missing}`, {
    code: 'INCOMPLETE',
    exitCode: exitCodes.partly,
  })
}
