// An ACL, and Kafka's codes for its parts.
import type { EarlierPrincipal } from '../authentication/principal.ts'

/** What an ACL allows or denies. */
export const Operation = {
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
} as const

/** What an ACL protects. */
export const ResourceType = {
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
} as const

/** By type of resource, the operations that requests need on it. */
export const OPERATIONS_OF: Readonly<Record<number, readonly number[]>> = {
  [ResourceType.topic]: [
    Operation.read,
    Operation.write,
    Operation.create,
    Operation.delete,
    Operation.alter,
    Operation.describe,
    Operation.describeConfigs,
    Operation.alterConfigs,
  ],
  [ResourceType.group]: [
    Operation.read,
    Operation.delete,
    Operation.describe,
    Operation.describeConfigs,
    Operation.alterConfigs,
  ],
  [ResourceType.cluster]: [
    Operation.create,
    Operation.alter,
    Operation.describe,
    Operation.clusterAction,
    Operation.describeConfigs,
    Operation.alterConfigs,
    Operation.idempotentWrite,
  ],
  [ResourceType.transactionalId]: [Operation.write, Operation.describe],
  [ResourceType.delegationToken]: [Operation.describe],
  [ResourceType.user]: [Operation.createTokens, Operation.describeTokens],
}

export const PREFIXED = 4
export const ALLOW = 3

/** One entry, as the metadata log has it. */
export interface Acl {
  readonly id: string
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

/** Who asks: a principal such as `User:alice`, and the address that it connected from. */
export interface Client {
  readonly principal: string
  /** Left out: derived from the text of `principal`. */
  readonly earlier?: readonly EarlierPrincipal[] | undefined
  readonly host: string
}
