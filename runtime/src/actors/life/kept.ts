// What a worker thread leaves with the main thread, so that its next start has it after a death. The directory brings
// back the spawned actors by itself.
import type { Address } from '../api/address.ts'
import { type Endpoint, MAIN } from '../thread/endpoint.ts'
import type { Host } from './host.ts'
import type { ChildOrder } from './placement/child-order.ts'

/** One record. An actor's own record comes before those of its subscriptions. */
export type Kept =
  | { readonly type: 'fenced'; readonly key: string }
  | { readonly type: 'byKey'; readonly address: Address }
  | { readonly type: 'child'; readonly order: ChildOrder }
  | { readonly type: 'subscription'; readonly key: string; readonly set: string }

/** Replaces the record with this id. Undefined deletes it. */
export function keep(endpoint: Endpoint, id: string, record: Kept | undefined): void {
  if (endpoint.index !== MAIN) endpoint.notify(MAIN, 'keep', id, record)
}

/** Before the thread reads its first message. */
export function restore(host: Host, record: Kept): void {
  switch (record.type) {
    case 'fenced':
      return host.openKeyed().restoreFenced(record.key)
    case 'byKey':
      return host.openKeyed().restore(record.address)
    case 'child':
      return host.openRemoteParents().restore(record.order)
    case 'subscription':
      return host.openSubscriptions().restore(record.key, record.set)
  }
}
