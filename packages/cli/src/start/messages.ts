// The messages between the process at the terminal and the process that runs the cluster.

import type { ToldEvent } from '@actorlog/broker'
import type { ChaosVerb } from '@actorlog/http-api/verbs'
import type { LogLine } from '@actorlog/telemetry'
import type { ClusterStatus } from '../control/cluster-status.ts'
import type { ShownListener } from './access-lines.ts'
import type { StartOptions } from './start-options.ts'

/** Messages to the cluster's process. */
export type ToCluster =
  | { readonly type: 'start'; readonly options: StartOptions }
  | { readonly type: 'stop'; readonly now: boolean }
  | {
      readonly type: 'verb'
      readonly id: number
      readonly verb: ChaosVerb
      readonly brokers: readonly number[]
    }
  | { readonly type: 'status'; readonly id: number }

/** A cluster that is ready. */
export interface Ready {
  readonly name: string
  readonly clusterId: string
  readonly brokers: readonly { readonly id: number; readonly host: string; readonly port: number }[]
  /** The number of brokers that was asked for, if brokers were added or removed since and it is another. */
  readonly brokersAsked?: number
  readonly bootstrapServers: string
  /** Left out: one, on loopback, without a password. */
  readonly listeners?: readonly ShownListener[]
  readonly hints?: NonNullable<StartOptions['hints']>
  readonly configFile?: string | undefined
  readonly timing?: StartOptions['timing']
  readonly kafkaVersion?: StartOptions['kafkaVersion']
  /** The `KAFKA_*` variables that were applied. */
  readonly variables?: readonly string[] | undefined
  /** No start was needed. */
  readonly wasRunning?: boolean
  /** The HTTP API. */
  readonly url?: string
  /** Where it also listens, besides loopback. */
  readonly httpHost?: string | undefined
  /** With the token; left out if the console is off. */
  readonly consoleUrl?: string
  readonly schemaRegistryUrl?: string | undefined
  /** Undefined: in memory. */
  readonly folder: string | undefined
  /** The time from the start of the process until the cluster was ready. */
  readonly ms: number
  /** Protection that the settings or the data directory ask for and do not get. */
  readonly warnings?: readonly string[]
  /** The topics that existed with other partitions or settings than the start asks for, as warnings. */
  readonly topicWarnings?: readonly string[]
  /** The features that a new cluster has and this one does not. */
  readonly disabledFeatures?: readonly string[]
}

/** Why a cluster failed to start, in the parts of a CommandError. */
export interface Failure {
  readonly what: string
  readonly code: string
  readonly exitCode: number
  readonly why: readonly string[]
  readonly tries: readonly string[]
}

/** Messages from the cluster's process. */
export type FromCluster =
  | { readonly type: 'ready'; readonly ready: Ready }
  | { readonly type: 'brokersChanged'; readonly brokers: Ready['brokers'] }
  | { readonly type: 'failed'; readonly failure: Failure }
  | { readonly type: 'event'; readonly event: ToldEvent }
  | { readonly type: 'log'; readonly line: LogLine }
  | {
      readonly type: 'answer'
      readonly id: number
      readonly status?: ClusterStatus
      readonly error?: string
    }
  /** Of the start. */
  | { readonly type: 'progress'; readonly text: string }
  | { readonly type: 'stopping' }
  | { readonly type: 'stopped'; readonly ms: number }
  /** In place of `stopped`: a broker could not close its logs. */
  | { readonly type: 'stopFailed'; readonly what: string }
