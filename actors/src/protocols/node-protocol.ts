// What the owner of a cluster asks of one broker's root. Crosses threads, so in plain fields.
import type { ActorRef } from '@actorlog/runtime'
import type { ControllerProtocol } from './controller-protocol.ts'
import type { FetchProtocol } from './fetch-protocol.ts'
import type { GateProtocol } from './gate.protocol.ts'

/** A topic to create; -1 stands for the broker's default. */
export interface NewTopic {
  readonly name: string
  readonly partitions: number
  readonly replicas: number
}

/** What a broker's root understands. */
export interface NodeProtocol {
  /** Where another broker's gate and fetch actor are; absent when that broker is down. */
  peerChanged(message: {
    readonly brokerId: number
    readonly gate?: ActorRef<GateProtocol>
    readonly fetch?: ActorRef<FetchProtocol> | undefined
  }): void
  /** Another broker is being killed. Its clients notice that before its threads are gone and `peerChanged` follows. */
  peerEnding(message: { readonly brokerId: number }): void
  /** This broker's gate and fetch actor, for the others, and its member of the quorum, for the owner. */
  gate(message: object): {
    readonly gate: ActorRef<GateProtocol>
    /** A dedicated controller has none. */
    readonly fetch?: ActorRef<FetchProtocol>
    readonly controller: ActorRef<ControllerProtocol>
  }
  /** Replies once clients are served. */
  ready(message: object): {
    readonly host: string
    readonly port: number
    /** Of all listeners. */
    readonly ports?: readonly number[]
    readonly report: string
  }
  /** Events since the last reply, one JSON text each; replies when there is one. */
  events(message: object): { readonly lines: string[] }
  /** What this broker is and does, as JSON text. */
  status(message: { readonly withoutReplicas?: boolean }): { readonly status: string }
  /** `NodeMeasures`; for `topics` a list of `TopicState`; for `settings` the `StoredSettings`. */
  measure(message: { readonly depth: 'traffic' | 'replicas' | 'topics' | 'settings' }): {
    readonly json: string
  }
  /** The next `ClientEventBatch`. The broker keeps such events from now on, and tells `events` when some wait. */
  clientEvents(message: object): { readonly json: string }
  /** Creates topics; existing ones are fine. `faults` says which could not be created, and why. */
  createTopics(message: { readonly topics: NewTopic[] }): { readonly faults: string[] }
  /** Moves leadership away, flushes and closes the logs; replies when all is on disk. The controller keeps running. */
  shutdown(message: object): { readonly endOffset: number }
  /** The last step of a shutdown: the controller resigns from the quorum. */
  resign(message: object): { readonly endOffset: number }
}
