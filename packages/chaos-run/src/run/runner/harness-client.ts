// The runner's own requests, as promises. They are plain requests, because the runner must join a group with the
// application's assignor without ever fetching, and must run in virtual time.

import type { CallEnd, CallOptions, ClientParts } from '@actorlog/chaos/clients'
import { Coordinator } from '@actorlog/chaos/clients'
import type { Api } from '@actorlog/protocol'
import type { RunnerContext } from './context.ts'

/** Longer than the fencing of a dead broker, so that the next try finds its successor. */
const REQUEST_MS = 5_000
const KEY_TYPES = { group: 0, transaction: 1 }

/** A broker by its id, or the coordinator of a group or of a transactional id. */
export type Recipient = number | { readonly of: keyof typeof KEY_TYPES; readonly key: string }

/** One client. */
export class HarnessClient {
  readonly parts: ClientParts
  readonly #context: RunnerContext

  constructor(context: RunnerContext) {
    this.#context = context
    this.parts = context.world.openClient()
  }

  /** The response; undefined if none came. */
  call<Q, QI, R, RI>(
    to: Recipient,
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
    { timeoutMs = REQUEST_MS, apiVersion }: Partial<CallOptions> = {},
  ): Promise<R | undefined> {
    return this.#context.waits.event<R | undefined>((done) => {
      const ended = (end: CallEnd<R>): void => done('response' in end ? end.response : undefined)
      if (typeof to === 'number')
        this.parts.caller.call(to, api, body, { timeoutMs, apiVersion }, ended)
      else {
        const options = { group: to.key, keyType: KEY_TYPES[to.of], requestMs: REQUEST_MS }
        const coordinator = new Coordinator(this.parts, { ...options, found: () => {} })
        coordinator.call(api, body, timeoutMs, ended, { apiVersion })
      }
      return undefined
    })
  }

  close(): void {
    this.parts.caller.close()
  }
}

/** Does the work with a client of its own: a request that a broker keeps waiting holds up those behind it. */
export async function withClient<Result>(
  context: RunnerContext,
  work: (client: HarnessClient) => Promise<Result>,
): Promise<Result> {
  const client = new HarnessClient(context)
  try {
    return await work(client)
  } finally {
    client.close()
  }
}
