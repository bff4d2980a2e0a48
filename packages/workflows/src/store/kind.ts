// A workflow is a kind of entity, and each of its runs an entity with these messages. Pure.
import type { TopicOptions } from '@actorlog/stateful-engine/cluster'
import { type Kind, WORKFLOW_PREFIX } from '@actorlog/stateful-engine/messages'
import type { ChildOutcome, Outcome, Parent } from './records.ts'

/** An attempt at a step, when it has ended. */
export interface EndedAttempt {
  readonly token: string
  readonly number: number
  readonly startedAt: number
  readonly outcome: Outcome
  /** Until the next attempt; null if there is none. */
  readonly pauseMs: number | null
}

/** The messages that change a run, with their arguments. They are stored in inboxes and timers. */
export interface RunMessages {
  /** `token` is random. */
  start: [token: string, input: Outcome, parent: Parent | null]
  signal: [name: string, value: Outcome]
  /** `key` is the caller's idempotency key. */
  request: [name: string, value: Outcome, key: string | null]
  cancel: [parent: Parent | null]
  /** `parent` is being retried, and waits for this run again. */
  retry: [parent?: Parent]
  childEnded: [token: string, number: number, outcome: ChildOutcome]
  /** The following come from the run's own partition. */
  attempted: [attempt: EndedAttempt]
  due: [number: number]
  resume: []
  expire: []
}

/** A message by its name. */
export type RunMessage = {
  [Name in keyof RunMessages]: { readonly type: Name; readonly args: RunMessages[Name] }
}[keyof RunMessages]

const READS = ['status', 'result']
export const CHANGES: readonly (keyof RunMessages)[] = [
  'start',
  'signal',
  'request',
  'cancel',
  'retry',
  'childEnded',
  'attempted',
  'due',
  'resume',
  'expire',
]

/** The name of the workflow's kind of entity, which the commands for entities take. */
export function kindOfWorkflow(workflow: string): string {
  return WORKFLOW_PREFIX + workflow
}

/** Undefined for any other kind. */
export function workflowOfKind(kind: string): string | undefined {
  return kind.startsWith(WORKFLOW_PREFIX) ? kind.slice(WORKFLOW_PREFIX.length) : undefined
}

export function kindOf(workflow: string, partitions: number, topics: TopicOptions = {}): Kind {
  const messages = [...CHANGES, ...READS, 'schedule', 'tick']
  return { name: kindOfWorkflow(workflow), partitions, messages, reads: READS, topics }
}
