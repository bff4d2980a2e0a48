// Describes control records: the markers at the end of transactions, and KRaft's own.

import { Reader } from '@actorlog/bytes'
import type { MessageCodec } from '@actorlog/protocol'
import {
  decodeControlBody,
  decodeEndTxnMarker,
  kRaftVersionRecord,
  leaderChangeMessage,
  snapshotFooterRecord,
  snapshotHeaderRecord,
  votersRecord,
} from '@actorlog/protocol/control-bodies'
import { messageJson } from '@actorlog/protocol/message-json'
import { controlTypeOf } from '@actorlog/records'

interface Body {
  readonly version: number
}

/** For each KRaft type its message, and its name in Kafka's dump. */
const BODIES: Readonly<Record<string, readonly [string, MessageCodec<Body, Body>]>> = {
  'leader-change': ['LeaderChange:', leaderChangeMessage as MessageCodec<Body, never>],
  'snapshot-header': ['SnapshotHeader', snapshotHeaderRecord as MessageCodec<Body, never>],
  'snapshot-footer': ['SnapshotFooter', snapshotFooterRecord],
  'kraft-version': ['KRaftVersion', kRaftVersionRecord as MessageCodec<Body, never>],
  'kraft-voters': ['KRaftVoters', votersRecord as MessageCodec<Body, never>],
}

/** The text after a control record's fields. Throws MalformedError for an invalid value. */
export function controlText(key: Uint8Array | null, value: Uint8Array | null): string {
  const type = controlTypeOf(key)
  const bytes = value ?? new Uint8Array(0)
  if (type === 'abort' || type === 'commit') {
    const { coordinatorEpoch } = decodeEndTxnMarker(bytes)
    return ` endTxnMarker: ${type.toUpperCase()} coordinatorEpoch: ${coordinatorEpoch}`
  }
  const [name, codec] = BODIES[type ?? ''] ?? []
  if (name === undefined || codec === undefined) {
    const id = key === null || key.length < 4 ? -1 : new Reader(key.subarray(2)).int16()
    return ` controlType: UNKNOWN(${id})`
  }
  const body = decodeControlBody(codec, bytes)
  return ` ${name} ${messageJson(codec.name, body, body.version)}`
}
