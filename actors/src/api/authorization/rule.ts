// The shape of an authorization rule. A rule stands between a client and the handler of one API: it refuses the
// request, or passes on the allowed parts, then adds the errors of the others and removes what the client may not see.
import { type Authorizer, Operation, ResourceType } from '@actorlog/access'
import { type Api, errorCodes } from '@actorlog/protocol'
import type * as apis from '@actorlog/protocol/client'
import type { BrokerView } from '../../view/broker-view.ts'
import type { Caller, Outcome } from '../api.ts'
import { OPERATIONS_NOT_ASKED } from '../cluster-answers.ts'
import { type NamedTopic, topicOf } from '../topic-identity.ts'

export const TOPIC_DENIED: number = errorCodes.TOPIC_AUTHORIZATION_FAILED
export const GROUP_DENIED: number = errorCodes.GROUP_AUTHORIZATION_FAILED
export const CLUSTER_DENIED: number = errorCodes.CLUSTER_AUTHORIZATION_FAILED
export const TRANSACTION_DENIED: number = errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED

/** An error code with Kafka's text for it. */
export interface Denial {
  readonly errorCode: number
  readonly errorMessage: string
}

export const TOPIC_DENIAL: Denial = {
  errorCode: TOPIC_DENIED,
  errorMessage: 'Topic authorization failed.',
}
export const GROUP_DENIAL: Denial = {
  errorCode: GROUP_DENIED,
  errorMessage: 'Group authorization failed.',
}
export const CLUSTER_DENIAL: Denial = {
  errorCode: CLUSTER_DENIED,
  errorMessage: 'Cluster authorization failed.',
}

const CLUSTER_NAME = 'kafka-cluster'

type OperationName = keyof typeof Operation
type ResourceName = keyof typeof ResourceType

/** Calls the handler. `isTopicAllowed` is for handlers that find topics which the request does not name. */
export type Serve<Q, R> = (
  request: Q,
  after?: (response: R) => R,
  isTopicAllowed?: (name: string) => boolean,
) => Outcome<R>

/** The rule of one API. */
export type Rule<Q, R> = (request: Q, may: Permissions, serve: Serve<Q, R>) => Outcome<R>

/** The rules of the named APIs, each typed by its API. */
export type Rules<Name extends string> = {
  readonly [Key in Name]: (typeof apis)[`${Key}Api` & keyof typeof apis] extends Api<
    infer Q,
    infer _QI,
    infer _R,
    infer RI
  >
    ? Rule<Q, RI>
    : never
}

/** What the client of one request may do. */
export class Permissions {
  readonly view: BrokerView
  readonly caller: Caller
  readonly #authorizer: Authorizer

  constructor(authorizer: Authorizer, view: BrokerView, caller: Caller) {
    this.#authorizer = authorizer
    this.view = view
    this.caller = caller
  }

  resource(operation: OperationName, type: ResourceName, name: string): boolean {
    return this.#authorizer.allows(this.caller, Operation[operation], ResourceType[type], name)
  }

  topic(operation: OperationName, name: string): boolean {
    return this.resource(operation, 'topic', name)
  }

  /** An unknown id has no name to check: it passes, and the handler reports it as unknown. */
  topicByIdOrName(operation: OperationName, named: NamedTopic): boolean {
    const name = topicOf(this.view.image, named)?.name ?? named.name
    return name === '' || this.topic(operation, name)
  }

  anyTopic(operation: OperationName): boolean {
    return this.#authorizer.allowsAny(this.caller, Operation[operation], ResourceType.topic)
  }

  group(operation: OperationName, groupId: string): boolean {
    return this.resource(operation, 'group', groupId)
  }

  transaction(operation: OperationName, transactionalId: string): boolean {
    return this.resource(operation, 'transactionalId', transactionalId)
  }

  cluster(operation: OperationName): boolean {
    return this.resource(operation, 'cluster', CLUSTER_NAME)
  }

  /** A token has only the text of its owner's principal, and must not free the owner from a denial. */
  ownToken(): boolean {
    return !this.#authorizer.hasHiddenDenial(this.caller)
  }

  /** Those of a handler's authorized operations, a bit for each, that the client has. */
  operations(all: number | undefined, type: ResourceName, name: string): number {
    if (all === undefined || all === OPERATIONS_NOT_ASKED) return OPERATIONS_NOT_ASKED
    return Object.values(Operation)
      .filter((code) => (all & (1 << code)) !== 0)
      .filter((code) => this.#authorizer.allows(this.caller, code, ResourceType[type], name))
      .reduce((mask: number, code) => mask | (1 << code), 0)
  }

  clusterOperations(all: number | undefined): number {
    const allowed = this.operations(all, 'cluster', CLUSTER_NAME)
    return allowed === OPERATIONS_NOT_ASKED || this.cluster('describe') ? allowed : 0
  }
}

/** The items for which `isAllowed` holds, and the others. */
export function split<Item>(
  items: readonly Item[],
  isAllowed: (item: Item) => boolean,
): [allowed: Item[], denied: Item[]] {
  const parts: [Item[], Item[]] = [[], []]
  for (const item of items) parts[isAllowed(item) ? 0 : 1].push(item)
  return parts
}

/** The same error for each partition of a topic. */
export function partitionErrors(
  partitions: readonly (number | { readonly partitionIndex: number })[],
  errorCode: number,
): { readonly partitionIndex: number; readonly errorCode: number }[] {
  return partitions.map((it) => {
    return { partitionIndex: typeof it === 'number' ? it : it.partitionIndex, errorCode }
  })
}
