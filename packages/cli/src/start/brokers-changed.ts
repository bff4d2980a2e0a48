// Notices when a running cluster gains or loses a broker.

import type { Cluster } from '@actorlog/broker'

/** Calls `listener` once `cluster.brokers` has changed, before the request for that is answered. */
export function onBrokersChanged(cluster: Cluster, listener: () => void): () => void {
  return cluster.onDescribedEvent(({ type, detail: { state } }) => {
    if (type === 'broker' && (state === 'added' || state === 'removed')) listener()
  })
}
