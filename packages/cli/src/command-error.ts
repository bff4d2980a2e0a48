// A command's failure that names its exit code.

import { type ErrorDetail, ExplainedError } from '@actorlog/user-io'
import { exitCodes } from './exit-codes.ts'

/** Everything except the first line. */
export interface CommandErrorDetail extends ErrorDetail {
  readonly exitCode: number
}

/** A failure that ends the command and is reported to the user. */
export class CommandError extends ExplainedError {
  override readonly name = 'CommandError'
  readonly exitCode: number

  constructor(what: string, detail: CommandErrorDetail) {
    super(what, detail)
    this.exitCode = detail.exitCode
  }
}

/** The command line was malformed. */
export function usageError(what: string, ...tries: readonly string[]): CommandError {
  return new CommandError(what, { code: 'USAGE', exitCode: exitCodes.usage, tries })
}
