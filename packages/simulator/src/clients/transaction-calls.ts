// The requests of clients that use transactions, each repeated until it has an answer that a retry would not change.

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import { Coordinator } from '@actorlog/chaos/clients'
import { type Api, errorCodes, errorOf } from '@actorlog/protocol'
import { initProducerIdApi } from '@actorlog/protocol/client'
import { type Steps, waitFor } from './steps.ts'

const REQUEST_MS = 5_000
const RETRY_MS = 100
const ATTEMPTS_MAX = 30
const TRANSACTION_KEY = 1
/** Short, so that abandoned transactions time out within a run. */
const TRANSACTION_TIMEOUT_MS = 4_000

/** Whom a request is for. */
export type Addressee =
  | { readonly transactionalId: string }
  | { readonly group: string }
  | { readonly topic: string; readonly partition: number }

/** One request in one version, and where its response has its error. */
export interface Request<Q, QI, R, RI> {
  readonly api: Api<Q, QI, R, RI>
  readonly apiVersion: number
  readonly body: QI
  readonly errorOf: (response: R) => number | undefined
}

/** The response if its error is NONE; else the last error, in Kafka's or the client's words. */
export type Answer<R> =
  | { readonly response: R; readonly error?: undefined }
  | { readonly response?: undefined; readonly error: string }

/** The calls of one client. */
export class TransactionCalls {
  /** Requests without a response so far. Each may still arrive, at any time. */
  unanswered = 0
  readonly parts: ClientParts
  readonly #coordinators = new Map<string, Coordinator>()

  constructor(parts: ClientParts) {
    this.parts = parts
  }

  *pause(ms: number = RETRY_MS): Steps<void> {
    yield* waitFor<void>((done) => this.parts.doors.timer(ms, done))
  }

  *call<Q, QI, R, RI>(to: Addressee, request: Request<Q, QI, R, RI>): Steps<Answer<R>> {
    const { api, apiVersion, body } = request
    const { caller } = this.parts
    const coordinator = 'topic' in to ? undefined : this.#coordinatorOf(to)
    const options = { timeoutMs: REQUEST_MS, apiVersion }
    for (let attempt = 1; ; attempt++) {
      const end = yield* waitFor<CallEnd<R>>((done) => {
        if ('topic' in to)
          caller.call(caller.leaderOf(to.topic, to.partition), api, () => body, options, done)
        else coordinator?.call(api, () => body, REQUEST_MS, done, { apiVersion })
      })
      let error: string
      if ('failure' in end) {
        error = `no response (${end.failure})`
        if (end.failure !== 'unsent') this.unanswered += 1
      } else {
        const errorCode = request.errorOf(end.response) ?? errorCodes.UNKNOWN_SERVER_ERROR
        if (errorCode === errorCodes.NONE) return { response: end.response }
        coordinator?.heard(errorCode)
        error = errorOf(errorCode).name
        if (!errorOf(errorCode).retriable) return { error }
      }
      if (attempt === ATTEMPTS_MAX) return { error }
      if (coordinator === undefined) caller.refresh()
      yield* this.pause()
    }
  }

  /** Takes the id over, which fences all earlier producers and ends their transaction. */
  init(transactionalId: string): Steps<Answer<{ producerId: number; producerEpoch: number }>> {
    return this.call(
      { transactionalId },
      {
        api: initProducerIdApi,
        apiVersion: 4,
        body: { transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS },
        errorOf: ({ errorCode }) => errorCode,
      },
    )
  }

  #coordinatorOf(to: Exclude<Addressee, { topic: string }>): Coordinator {
    const key =
      'group' in to ? { group: to.group } : { group: to.transactionalId, keyType: TRANSACTION_KEY }
    const name = JSON.stringify(key)
    const known = this.#coordinators.get(name)
    if (known !== undefined) return known
    const coordinator = new Coordinator(this.parts, {
      ...key,
      requestMs: REQUEST_MS,
      found: () => {},
    })
    this.#coordinators.set(name, coordinator)
    return coordinator
  }
}

/** The group whose offsets the transactions of this id commit. */
export function groupOf(transactionalId: string): string {
  return `group-of-${transactionalId}`
}
