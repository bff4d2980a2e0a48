// The payload of classic consumers in JoinGroup and SyncGroup: subscription and assignment, each with a version prefix.
// Versions newer than ours are read as our latest, since newer ones only append fields.
import { MalformedError, Reader } from '@actorlog/bytes'
import type { MessageCodec } from './codec.ts'
import {
  type ConsumerProtocolAssignment,
  type ConsumerProtocolAssignmentInput,
  consumerProtocolAssignment,
} from './generated/client/consumer-protocol-assignment.ts'
import {
  type ConsumerProtocolSubscription,
  type ConsumerProtocolSubscriptionInput,
  consumerProtocolSubscription,
} from './generated/client/consumer-protocol-subscription.ts'
import { encodeVersioned } from './version-prefix.ts'

/** Encodes a member's subscription for JoinGroup. */
export function encodeSubscription(
  subscription: ConsumerProtocolSubscriptionInput,
  version: number,
): Uint8Array {
  return encodeVersioned(consumerProtocolSubscription, subscription, version)
}

/** Reads a member's subscription, of any version. */
export function decodeSubscription(bytes: Uint8Array): ConsumerProtocolSubscription {
  return decodeLenient(consumerProtocolSubscription, bytes)
}

/** As in Apache Kafka, reads only the fields of version 0: some clients name a later version and omit its fields. */
export function decodeSubscribedTopics(bytes: Uint8Array): readonly string[] {
  const reader = new Reader(bytes)
  reader.int16()
  return consumerProtocolSubscription.decode(reader, 0).topics
}

/** Encodes a member's assignment for SyncGroup. */
export function encodeAssignment(
  assignment: ConsumerProtocolAssignmentInput,
  version: number,
): Uint8Array {
  return encodeVersioned(consumerProtocolAssignment, assignment, version)
}

/** Reads a member's assignment, of any version. */
export function decodeAssignment(bytes: Uint8Array): ConsumerProtocolAssignment {
  return decodeLenient(consumerProtocolAssignment, bytes)
}

function decodeLenient<T, I>(codec: MessageCodec<T, I>, bytes: Uint8Array): T {
  const reader = new Reader(bytes)
  const version = reader.int16()
  const [min, max] = codec.versions
  if (version < min) throw new MalformedError(`version ${version} of ${codec.name}`, 0)
  return codec.decode(reader, Math.min(version, max))
}
