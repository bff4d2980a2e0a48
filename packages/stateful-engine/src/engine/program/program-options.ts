// The options that entities and processors have in common.
import type { Duration } from '@actorlog/client'
import { type Intercepted, millisOf, type ServiceUser } from '@actorlog/runtime/actors'
import {
  checkTopicOptions,
  type TopicOptions,
  type TopicRole,
} from '../../cluster/topic-options.ts'
import { transactionTimeoutOf } from '../../cluster/transactions.ts'

/** How a kind of entity or a processor runs on its cluster. `Role` names its own topics. */
export interface ProgramOptions<Role extends TopicRole = TopicRole>
  extends ServiceUser,
    Intercepted {
  /** The partitions of a process that has died move to the others after this time. Default 10 s. */
  readonly sessionTimeout?: Duration
  /** The brokers abort a commit that takes longer; readers wait so long for that of a dead process. Default 10 s. */
  readonly transactionTimeout?: Duration
  /** How long running handlers have to finish and commit when a partition moves or is closed. Default 10 s. */
  readonly stopTimeout?: Duration
  /** The replicas and settings with which its own topics are created. */
  readonly topics?: TopicOptions<Role>
}

/** `ProgramOptions` as the engine uses them. */
export interface ProgramSettings extends ServiceUser, Intercepted {
  readonly sessionTimeoutMs: number
  readonly transactionTimeoutMs?: number
  readonly stopTimeoutMs: number
  readonly topics?: TopicOptions
}

/** A member learns within this time that a partition has moved. */
export const HEARTBEAT_MS_MAX = 1000

/** The names of `ProgramOptions`. */
export const PROGRAM_OPTIONS: readonly string[] = [
  'sessionTimeout',
  'transactionTimeout',
  'stopTimeout',
  'topics',
  'services',
  'interceptors',
]

/** Checks the options. `roles` are the topics that `owner` has. */
export function programSettings(
  options: ProgramOptions,
  owner: string,
  roles: readonly TopicRole[],
): Required<ProgramSettings> {
  const { sessionTimeout = '10s', transactionTimeout, stopTimeout = '10s', topics = {} } = options
  checkTopicOptions(topics, owner, roles)
  return {
    sessionTimeoutMs: millisOf(sessionTimeout, 'sessionTimeout'),
    transactionTimeoutMs: transactionTimeoutOf(transactionTimeout),
    stopTimeoutMs: millisOf(stopTimeout, 'stopTimeout'),
    topics,
    services: options.services ?? [],
    interceptors: options.interceptors ?? [],
  }
}
