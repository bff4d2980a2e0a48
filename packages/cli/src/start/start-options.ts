// What `start` and `exec` make of their flags, variables and configuration file.

import type { ListenerOptions } from '@actorlog/access'
import type { DataRequest } from '@actorlog/cluster-api/stored-data'
import type { KafkaVersion, Timing } from '@actorlog/config'
import type { OwnClient } from '@actorlog/listeners/clients'
import type { Unapplied } from './image/block.ts'
import type { Provision } from './provision.ts'

/** The options of a cluster, already validated. */
export interface StartOptions extends DataRequest {
  readonly name: string
  readonly brokers: number
  /** The number of dedicated controller nodes; 0: every broker is also a controller. */
  readonly controllers: number
  /** The threads that each broker spreads its partitions over; left out: 1. */
  readonly threadsPerBroker?: number
  readonly host: string
  /** One port per broker; 0 chooses a free one. */
  readonly ports: readonly number[]
  /** With the first broker's ports; the first listener has `ports`. Left out: one PLAINTEXT listener on `host`. */
  readonly listeners?: readonly ListenerOptions[] | undefined
  /** The distance between the ports of two brokers; left out: 1. */
  readonly portStep?: number | undefined
  /** How our own commands connect; left out: to the brokers' ports, without credentials. */
  readonly ownClient?: OwnClient
  /** For the client settings in the banner. */
  readonly hints?: { readonly caFile: string | undefined; readonly user: string | undefined }
  /** Ports that brokers had before and must have again, by id; they take precedence. */
  readonly portsById?: Readonly<Record<number, number>>
  /** The folder that holds each broker's data folder; undefined keeps everything in memory. */
  readonly folder: string | undefined
  /** The id of a new cluster; left out: a random id. */
  readonly clusterId?: string | undefined
  /** In a container of `exec --docker`: where its counts, facts and history go. */
  readonly reportFolder?: string | undefined
  /** That report also gets keys and values, for `--trace-records`. */
  readonly reportsRecords?: boolean
  /** Folders on other disks, for replicas only. */
  readonly moreFolders?: readonly string[]
  /** The brokers get them in turn; left out: none. */
  readonly racks?: readonly string[]
  /** When writes are synced to disk: at the system's discretion, together with neighboring writes, or one by one. */
  readonly fsync: 'os' | 'group' | 'always'
  /** Left out: nobody has chosen one. */
  readonly timing?: Timing
  /** Left out: nobody has chosen one. */
  readonly kafkaVersion?: KafkaVersion
  /** Kafka's broker settings, under Kafka's names. */
  readonly properties: Readonly<Record<string, string>>
  /** Protection that the settings ask for and do not get. */
  readonly warnings?: readonly string[]
  /** What the configuration file says the cluster must have. */
  readonly provision?: Provision
  /** The configuration file that was read. */
  readonly configFile?: string
  /** The `KAFKA_*` variables that were applied. */
  readonly variables?: readonly string[]
  /** Under `exec`: the variables that could be meant for the brokers, but are not applied. */
  readonly unapplied?: readonly Unapplied[]
  /** The flag, variable or file that each of `properties` is from. */
  readonly origins?: Readonly<Record<string, string>>
  /** Topics to create before the cluster counts as ready. */
  readonly topics: readonly StartTopic[]
  /** The topics to compare with those that the data directory has; left out if it is new. */
  readonly askedTopics?: readonly AskedTopic[]
  /** The first free one of these ports serves a schema registry; 0 chooses any. Left out: there is none. */
  readonly schemaRegistryPorts?: readonly number[] | undefined
  /** The console's port in the block that `perCheckout` has reserved. */
  readonly consolePort?: string
  /** Left out: a free port, without the console. */
  readonly http?: HttpOptions
}

/** The HTTP server of a cluster. */
export interface HttpOptions {
  /** The first free one is used; 0 chooses any. */
  readonly ports: readonly number[]
  readonly hasConsole: boolean
  /** An address to listen on besides loopback. */
  readonly host?: string
}

/** A topic with only what a flag, a variable or the file says of it. */
export type AskedTopic = Provision['topics'][number] & { readonly source: string }

/** A topic to create at the start. */
export interface StartTopic {
  readonly name: string
  readonly partitions: number
  readonly replicas: number
}
