// The flags of `exec` for the trace and the tests of a failed command.

import { resolve } from 'node:path'
import type { TraceChoice } from '@actorlog/test-traces/trace'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { repeated } from '../globals.ts'

const EXAMPLE = 'actorlog exec --junit junit.xml --trace trace.html -- npm test'

/** What the flags ask for. */
export interface FailureChoices {
  /** Undefined with `--no-trace`. */
  readonly trace: TraceChoice | undefined
  /** Files, folders and patterns. */
  readonly junit: readonly string[]
  /** The command's stdout has the events of `go test -json`. */
  readonly hasGoJson: boolean
}

export function withFailureFlags(exec: Command): Command {
  return exec
    .option(
      '--junit <path>',
      "read the command's JUnit XML from this file, folder or pattern, and name the failed tests (repeatable)",
      repeated,
      [],
    )
    .option('--go-json', "read the times of tests from a script's `go test -json`, on its stdout")
    .option('--trace <path>', 'write the HTML trace to this file, or into this folder')
    .option('--no-trace', 'write no trace')
    .option('--trace-records', "add the records' keys and values to the trace")
}

export function failureChoices(flags: Readonly<Record<string, unknown>>): FailureChoices {
  const junit: string[] = Array.isArray(flags['junit']) ? flags['junit'] : []
  const path = typeof flags['trace'] === 'string' ? flags['trace'] : undefined
  const hasRecords = flags['traceRecords'] === true
  // Commander takes the next word as the value, also if that is `--` or a flag.
  const isMissing = (word: string): boolean => word === '' || word.startsWith('-')
  if (path !== undefined && isMissing(path)) throw usageError('--trace needs a path', EXAMPLE)
  if (junit.some(isMissing)) throw usageError('--junit needs a path', EXAMPLE)
  // Only an XML file counts, since both flags may name the same folder.
  if (path?.toLowerCase().endsWith('.xml') && junit.some((it) => resolve(it) === resolve(path)))
    throw usageError(`--trace would overwrite ${path}, which --junit reads`, EXAMPLE)
  if (flags['fixture'] === true && (junit.length > 0 || path !== undefined || hasRecords))
    throw usageError('--junit, --trace and --trace-records need a command', EXAMPLE)
  const hasGoJson = flags['goJson'] === true
  if (flags['fixture'] === true && hasGoJson)
    throw usageError('--go-json needs a command', 'actorlog exec --go-json -- make test')
  if (flags['trace'] === false && hasRecords)
    throw usageError('--trace-records cannot be combined with --no-trace')
  return { trace: flags['trace'] === false ? undefined : { path, hasRecords }, junit, hasGoJson }
}
