// Implements the SecurityAdmin interface; the calls themselves are in the files beside this one.

import type { CallOptions, Duration } from '../duration.ts'
import type { ScramMechanism } from '../security/sasl-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import { createAcls, deleteAcls, describeTopicAccess, listAcls } from './acl-calls.ts'
import { expectAclFilter, expectGiven, expectNames, invalid } from './arguments.ts'
import { type Calls, callsFor, destructiveCalls } from './calls.ts'
import {
  createDelegationToken,
  deleteUserPassword,
  expireDelegationToken,
  listDelegationTokens,
  listUsers,
  renewDelegationToken,
  setUserPassword,
} from './credential-calls.ts'
import { alterQuotas, listQuotas } from './quota-calls.ts'
import type {
  Acl,
  AclFilter,
  DelegationToken,
  Quota,
  QuotaEntity,
  ScramCredential,
  ScramUser,
  SecurityAdmin,
  TopicAccess,
} from './security-admin.ts'

/** The security part of an admin over a cluster. */
export class KafkaSecurityAdmin implements SecurityAdmin {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async createAcls(acls: readonly Acl[], options: CallOptions = {}): Promise<void> {
    for (const acl of [acls].flat()) expectGiven('createAcls', { acl })
    await createAcls(this.#calls(options), [acls].flat())
  }

  async listAcls(filter: AclFilter = {}, options: CallOptions = {}): Promise<Required<Acl>[]> {
    return await listAcls(this.#calls(options), filter)
  }

  async deleteAcls(filter: AclFilter, options: CallOptions = {}): Promise<Required<Acl>[]> {
    expectAclFilter(filter)
    return await deleteAcls(this.#destructive('deleteAcls', options), filter)
  }

  async describeTopicAccess(
    names: readonly string[],
    options: CallOptions = {},
  ): Promise<TopicAccess[]> {
    expectNames('describeTopicAccess', [names].flat())
    return await describeTopicAccess(this.#calls(options), [names].flat())
  }

  async listUsers(options: CallOptions = {}): Promise<ScramUser[]> {
    return await listUsers(this.#calls(options))
  }

  async setUserPassword(credential: ScramCredential, options: CallOptions = {}): Promise<void> {
    expectGiven('setUserPassword', { credential })
    // Field by field, so that no error shows the password.
    expectGiven('setUserPassword', { user: credential.user, password: credential.password })
    await setUserPassword(this.#destructive('setUserPassword', options), credential)
  }

  async deleteUserPassword(
    user: string,
    mechanism: ScramMechanism,
    options: CallOptions = {},
  ): Promise<void> {
    expectGiven('deleteUserPassword', { user })
    await deleteUserPassword(this.#destructive('deleteUserPassword', options), user, mechanism)
  }

  async createDelegationToken(
    options: CallOptions & {
      readonly renewers?: readonly string[]
      readonly maxLifetime?: Duration
    } = {},
  ): Promise<DelegationToken> {
    return await createDelegationToken(
      this.#calls(options, { renewers: true, maxLifetime: true }),
      options,
    )
  }

  async listDelegationTokens(options: CallOptions = {}): Promise<DelegationToken[]> {
    return await listDelegationTokens(this.#calls(options))
  }

  async renewDelegationToken(hmac: string, options: CallOptions = {}): Promise<Date> {
    expectGiven('renewDelegationToken', { hmac })
    return await renewDelegationToken(this.#calls(options), hmac)
  }

  async expireDelegationToken(hmac: string, options: CallOptions = {}): Promise<void> {
    expectGiven('expireDelegationToken', { hmac })
    await expireDelegationToken(this.#destructive('expireDelegationToken', options), hmac)
  }

  async listQuotas(entity: QuotaEntity = {}, options: CallOptions = {}): Promise<Quota[]> {
    return await listQuotas(this.#calls(options), entity)
  }

  async alterQuotas(
    entity: QuotaEntity,
    values: Readonly<Record<string, number | null>>,
    options: CallOptions & { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    expectGiven('alterQuotas', { entity, values })
    for (const [name, value] of Object.entries(values)) {
      // It would go over the wire as a limit of 0.
      if (value === undefined) throw invalid(`alterQuotas: ${name} needs a number, or null`, value)
    }
    const calls = this.#destructive('alterQuotas', options, { validateOnly: true })
    await alterQuotas(calls, entity, values, options.validateOnly ?? false)
  }

  #destructive(
    name: string,
    options: CallOptions,
    ownNames?: Readonly<Record<string, true>>,
  ): Calls {
    return destructiveCalls(name, this.#cluster, options, ownNames)
  }

  #calls(options: CallOptions, ownNames?: Readonly<Record<string, true>>): Calls {
    return callsFor(this.#cluster, options, ownNames)
  }
}
