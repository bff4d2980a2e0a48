// Implements the SecurityAdmin interface; the calls themselves are in the files beside this one.

import type { CallOptions, Duration } from '../duration.ts'
import type { ScramMechanism } from '../security/sasl-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import { createAcls, deleteAcls, listAcls } from './acl-calls.ts'
import { type Calls, callsFor } from './calls.ts'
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
} from './security-admin.ts'

/** The security part of an admin over a cluster. */
export class KafkaSecurityAdmin implements SecurityAdmin {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async createAcls(acls: readonly Acl[], options: CallOptions = {}): Promise<void> {
    await createAcls(this.#calls(options), [acls].flat())
  }

  async listAcls(filter: AclFilter = {}, options: CallOptions = {}): Promise<Required<Acl>[]> {
    return await listAcls(this.#calls(options), filter)
  }

  async deleteAcls(filter: AclFilter, options: CallOptions = {}): Promise<Required<Acl>[]> {
    return await deleteAcls(this.#calls(options), filter)
  }

  async listUsers(options: CallOptions = {}): Promise<ScramUser[]> {
    return await listUsers(this.#calls(options))
  }

  async setUserPassword(credential: ScramCredential, options: CallOptions = {}): Promise<void> {
    await setUserPassword(this.#calls(options), credential)
  }

  async deleteUserPassword(
    user: string,
    mechanism: ScramMechanism,
    options: CallOptions = {},
  ): Promise<void> {
    await deleteUserPassword(this.#calls(options), user, mechanism)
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
    return await renewDelegationToken(this.#calls(options), hmac)
  }

  async expireDelegationToken(hmac: string, options: CallOptions = {}): Promise<void> {
    await expireDelegationToken(this.#calls(options), hmac)
  }

  async listQuotas(entity: QuotaEntity = {}, options: CallOptions = {}): Promise<Quota[]> {
    return await listQuotas(this.#calls(options), entity)
  }

  async alterQuotas(
    entity: QuotaEntity,
    values: Readonly<Record<string, number | null>>,
    options: CallOptions & { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    const calls = this.#calls(options, { validateOnly: true })
    await alterQuotas(calls, entity, values, options.validateOnly ?? false)
  }

  #calls(options: CallOptions, ownNames?: Readonly<Record<string, true>>): Calls {
    return callsFor(this.#cluster, options, ownNames)
  }
}
