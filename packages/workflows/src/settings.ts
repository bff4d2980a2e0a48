// The options of a workflow as its partitions use them.
import type { Retry } from '@actorlog/stateful-engine/handlers'
import type { WorkflowContext } from './context.ts'
import type { Schedule } from './decisions/schedule.ts'

/** What the partitions of one workflow share. */
export interface WorkflowSettings {
  readonly name: string
  /** A method rather than a function, so that functions of any types fit. */
  run(this: WorkflowContext, input: unknown): unknown
  readonly version: number
  /** When this thread has loaded the code, in ms since 1970. */
  readonly definedAt: number
  readonly retry: Retry
  readonly stepTimeoutMs: number
  /** Undefined without the option `keep`. */
  readonly keepMs: number | undefined
  readonly concurrency: number
  readonly partitions: number
  readonly startOn: readonly string[]
  readonly schedule?: Schedule | undefined
}

/**
 * The key of a definition's settings. The command line and the module that it checks may each have a copy of this
 * file.
 */
export const SETTINGS: symbol = Symbol.for('actorlog.workflow.settings')
