// The admin interface for access control: ACLs, SCRAM users, delegation tokens and quotas.

import type { CallOptions, Duration } from '../duration.ts'
import type { ScramMechanism } from '../security/sasl-options.ts'

/** What an ACL is about. The cluster's name is always 'kafka-cluster'. */
export type AclResourceType =
  'topic' | 'group' | 'cluster' | 'transactional-id' | 'delegation-token' | 'user'

/** Kafka's operations. */
export type AclOperation =
  | 'all'
  | 'read'
  | 'write'
  | 'create'
  | 'delete'
  | 'alter'
  | 'describe'
  | 'cluster-action'
  | 'describe-configs'
  | 'alter-configs'
  | 'idempotent-write'
  | 'create-tokens'
  | 'describe-tokens'
  | 'two-phase-commit'

/** Allows or denies one operation to one principal. */
export interface Acl {
  /** Whom the ACL is for, such as `'User:alice'`, or `'User:*'` for everybody. */
  readonly principal: string
  /** The operation that is allowed or denied. */
  readonly operation: AclOperation
  /** The type of the resource, such as a topic or a group. */
  readonly resourceType: AclResourceType
  /** The name of the resource, or `'*'` for every resource of the type. */
  readonly resourceName: string
  /** Whether `resourceName` is a whole name or a prefix. The default is 'literal'. */
  readonly pattern?: 'literal' | 'prefixed'
  /** Whether the operation is allowed or denied. The default is 'allow'. A denial overrides every allowance. */
  readonly permission?: 'allow' | 'deny'
  /** The client's IP address. Default `'*'`. */
  readonly host?: string
}

/** Selects ACLs; what is left out matches anything. */
export interface AclFilter extends Partial<Omit<Acl, 'pattern'>> {
  /** How names are matched. 'match' finds every ACL that applies to `resourceName`, also by prefix or `'*'`. */
  readonly pattern?: 'literal' | 'prefixed' | 'match'
}

/** A user and the mechanisms that it has a password for. */
export interface ScramUser {
  /** The name of the user. */
  readonly user: string
  /** The mechanism and the number of hash iterations of each password. */
  readonly credentials: readonly {
    /** The SCRAM mechanism that the password is for. */
    readonly mechanism: ScramMechanism
    /** How often the password is hashed. */
    readonly iterations: number
  }[]
}

/** A password to store. Only a salted hash of it is sent. */
export interface ScramCredential {
  /** The name of the user. */
  readonly user: string
  /** The password in plain text. */
  readonly password: string
  /** The SCRAM mechanism that the password is for. */
  readonly mechanism: ScramMechanism
  /** How often the password is hashed, from 4,096 to 16,384. The default is 8,192. */
  readonly iterations?: number
}

/** A token that authenticates as its owner: `sasl: { username: id, password: hmac, tokenAuth: true }`, with SCRAM. */
export interface DelegationToken {
  /** The id of the token, which serves as the user name. */
  readonly id: string
  /** The secret, in base64. */
  readonly hmac: string
  /** The principal that the token authenticates as, such as `User:alice`. */
  readonly owner: string
  /** The principals that may renew the token, besides its owner. */
  readonly renewers: readonly string[]
  /** When the token expires, unless it is renewed. */
  readonly expiresAt: Date
  /** No renewal reaches beyond this. */
  readonly maxExpiresAt: Date
}

/** Whom a quota applies to. Null is the default for all users, client ids or addresses without one of their own. */
export interface QuotaEntity {
  /** The name of the user, or null for the default of all users. */
  readonly user?: string | null
  /** The client id, or null for the default of all client ids. */
  readonly clientId?: string | null
  /** The IP address, or null for the default of all addresses. */
  readonly ip?: string | null
}

/** The limits of one entity, under Kafka's names: `producer_byte_rate`, `request_percentage`, … */
export interface Quota {
  /** Whom the limits apply to. */
  readonly entity: QuotaEntity
  /** The limits by name. */
  readonly values: Readonly<Record<string, number>>
}

/** Administers who may do what, and how much of it. */
export interface SecurityAdmin {
  /** Creates ACLs. It fails with SECURITY_DISABLED if the cluster has no authorizer. */
  createAcls(acls: readonly Acl[], options?: CallOptions): Promise<void>
  /** Lists the ACLs that match the filter, or all of them. */
  listAcls(filter?: AclFilter, options?: CallOptions): Promise<Required<Acl>[]>
  /** Deletes the ACLs that match, and resolves with them. An empty filter matches all. */
  deleteAcls(filter: AclFilter, options?: CallOptions): Promise<Required<Acl>[]>
  /** Returns what the ACLs let this client do with each topic, whether it exists or not. It needs Kafka 2.3. */
  describeTopicAccess(names: readonly string[], options?: CallOptions): Promise<TopicAccess[]>
  /** Lists the users that have a SCRAM password. */
  listUsers(options?: CallOptions): Promise<ScramUser[]>
  /** Creates the user, or changes its password for that mechanism. */
  setUserPassword(credential: ScramCredential, options?: CallOptions): Promise<void>
  /** Deletes the user's password for that mechanism. It fails with RESOURCE_NOT_FOUND if there is none. */
  deleteUserPassword(user: string, mechanism: ScramMechanism, options?: CallOptions): Promise<void>
  /** Creates a token with which others can authenticate as this client's user. */
  createDelegationToken(
    options?: CallOptions & {
      /** The principals that may renew the token, besides its owner. */
      readonly renewers?: readonly string[]
      /** How long the token can be kept alive by renewals. The default is the broker's. */
      readonly maxLifetime?: Duration
    },
  ): Promise<DelegationToken>
  /** Lists the delegation tokens that this client's user may see. */
  listDelegationTokens(options?: CallOptions): Promise<DelegationToken[]>
  /** Extends the token by the cluster's renewal period; resolves to its new expiry. */
  renewDelegationToken(hmac: string, options?: CallOptions): Promise<Date>
  /** Ends the token now. */
  expireDelegationToken(hmac: string, options?: CallOptions): Promise<void>
  /** Lists the quotas of all entities that have the given parts. */
  listQuotas(entity?: QuotaEntity, options?: CallOptions): Promise<Quota[]>
  /** Sets limits; null removes one. */
  alterQuotas(
    entity: QuotaEntity,
    values: Readonly<Record<string, number | null>>,
    options?: CallOptions & {
      /** Checks the request and changes nothing. The default is false. */
      readonly validateOnly?: boolean
    },
  ): Promise<void>
}

/** What a client may do with a topic. */
export interface TopicAccess {
  /** The name of the topic. */
  readonly name: string
  /** The id of the topic. It is undefined if the topic does not exist, or may not be described. */
  readonly id: string | undefined
  /** The operations that the client is allowed on the topic. */
  readonly operations: readonly AclOperation[]
}
