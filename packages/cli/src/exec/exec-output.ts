// How `exec` prints its own lines, by its flags. They go to stderr, since stdout belongs to the command.
import type { Warn } from '@actorlog/user-io'
import { type Io, stylesFor } from '../io.ts'
import { warner } from '../output/warning.ts'
import { type FailureChoices, failureChoices } from './failure-flags.ts'

/** What is printed, and the functions that print it. */
export interface ExecOutput extends FailureChoices {
  readonly json: boolean
  readonly quiet: boolean
  readonly showsAllFacts: boolean
  /** True: all of the history, also after a success. False: none. Undefined: its end, after a failure. */
  readonly showsHistory: boolean | undefined
  /** Prints a line for people, also with `quiet`. */
  readonly print: (text: string) => void
  /** The same, but not with `quiet` or `json`. */
  readonly say: (text: string) => void
  readonly warn: Warn
}

export function execOutput(io: Io, flags: Readonly<Record<string, unknown>>): ExecOutput {
  const quiet = flags['quiet'] === true
  const json = flags['json'] === true
  const { dim } = stylesFor(io.stderr, io.env)
  const print = (text: string): void => void io.stderr.write(`${dim('actorlog')}  ${text}\n`)
  return {
    ...failureChoices(flags),
    json,
    quiet,
    showsAllFacts: flags['allFacts'] === true,
    showsHistory: typeof flags['history'] === 'boolean' ? flags['history'] : undefined,
    print,
    say: (text) => void (quiet || json || print(text)),
    warn: warner(io, { json, quiet }),
  }
}
