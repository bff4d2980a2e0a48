// Writes the trace of a failed command.

import type { Warn } from '@actorlog/user-io'
import { systemErrorText } from '@actorlog/user-io/text'
import { type KeptRecords, sumOfRecords } from './kept-records.ts'
import { writeTraceFile } from './trace-file.ts'
import { traceHtml } from './trace-html.ts'
import type { RecordSource } from './trace-records.ts'
import { type FailedRun, traceView } from './trace-view.ts'

/** How the trace is written. */
export interface TraceChoice {
  /** Undefined: into actorlog's own folder. */
  readonly path: string | undefined
  readonly hasRecords: boolean
}

/** Where the records come from, and where the file and the warnings go. */
export interface TraceContext {
  /** The cluster of `exec`, if it has one. */
  readonly source: RecordSource | undefined
  readonly ofContainers: KeptRecords | undefined
  readonly env: Readonly<NodeJS.ProcessEnv>
  readonly warn: Warn
}

/** Resolves to the path. It never throws, because the exit code belongs to the command. */
export async function writeTrace(
  run: FailedRun,
  { path, hasRecords }: TraceChoice,
  { source, ofContainers, env, warn }: TraceContext,
): Promise<string | undefined> {
  try {
    const own =
      hasRecords && source !== undefined
        ? await (await import('./trace-records.ts')).readTraceRecords(source)
        : undefined
    const records = hasRecords ? sumOfRecords([own, ofContainers]) : undefined
    return writeTraceFile(await traceHtml(traceView(run, records)), path, env, warn)
  } catch (error) {
    warn(`the trace was not written: ${systemErrorText(error) ?? error}`)
    return undefined
  }
}
