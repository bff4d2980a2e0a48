// The kinds of a broker's actors that faults may stop or crash, by name, since the catalogue of faults does not depend
// on brokers.

/** Kinds that serve clients, replicas and the quorum. */
export const ACTOR_KINDS: readonly string[] = [
  'partition',
  'replica-fetcher',
  'fetch',
  'gate',
  'controller',
  'lifecycle',
  'group-shard',
  'share-fetch',
  'share-persister',
  'share-coordinator',
  'producer-ids',
  'connection',
  'acceptor',
]
