// Finds the coordinator of one group on demand, and forgets it when it has moved.
import { type Api, errorCodes } from '@actorlog/protocol'
import { findCoordinatorApi } from '@actorlog/protocol/client'
import type { CallEnd, CallOptions, ClientParts } from './caller.ts'

const GROUP = 0
/** The first version that takes several groups. */
const LISTS_SINCE = 4
const TYPES_SINCE = 1

/** Errors that mean: look for the coordinator again. */
const MOVED: ReadonlySet<number> = new Set([
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
])

/** The group, and the client's options. */
export interface CoordinatorOptions {
  readonly group: string
  /** 1 if `group` is a transactional id. */
  readonly keyType?: number
  readonly requestMs: number
  /** Called for each coordinator that is found. */
  found(broker: number): void
}

/** Calls to one group's coordinator. */
export class Coordinator {
  readonly #parts: ClientParts
  readonly #options: CoordinatorOptions
  #broker = -1

  constructor(parts: ClientParts, options: CoordinatorOptions) {
    this.#parts = parts
    this.#options = options
  }

  /** Calls the coordinator; ends as `unsent` when it cannot be found. */
  call<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
    timeoutMs: number,
    ended: (end: CallEnd<R>) => void,
    version: Pick<CallOptions, 'apiVersion' | 'versionMin'> = {},
  ): void {
    if (this.#broker < 0)
      return this.#find((isFound) =>
        isFound ? this.call(api, body, timeoutMs, ended, version) : ended({ failure: 'unsent' }),
      )
    this.#parts.caller.call(this.#broker, api, body, { timeoutMs, ...version }, (end) => {
      if ('failure' in end) this.#broker = -1
      ended(end)
    })
  }

  /** Checks an error code of the coordinator: it may have moved. */
  heard(errorCode: number): void {
    if (MOVED.has(errorCode)) this.#broker = -1
  }

  #find(done: (isFound: boolean) => void): void {
    const { group, requestMs, keyType = GROUP } = this.#options
    const { caller } = this.#parts
    const body = (version: number) =>
      version >= LISTS_SINCE
        ? { keyType, coordinatorKeys: [group] }
        : { key: group, ...(version >= TYPES_SINCE ? { keyType } : {}) }
    const options = { timeoutMs: requestMs }
    caller.call(caller.anyBroker(), findCoordinatorApi, body, options, (end) => {
      const answer = 'response' in end ? (end.response.coordinators[0] ?? end.response) : undefined
      if (answer?.errorCode !== errorCodes.NONE) return done(false)
      this.#broker = answer.nodeId
      this.#options.found(answer.nodeId)
      done(true)
    })
  }
}
