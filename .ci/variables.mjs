// A contributor's shell may lead to a cluster of their own, or give it settings. Neither must reach a test.

/** The variables that the product reads, with those of other tools for brokers and registries. */
const OF_PRODUCT = /^(ACTORLOG_|KAFKA_|SCHEMA_REGISTRY_|RPK_BROKERS$)/i

/** It leads to no cluster, and the suite `threads` gives it to `npm test`. */
const KEPT = 'ACTORLOG_THREADS_PER_BROKER'

/** Removes them from `env`. */
export function dropProductVariables(/** @type {Record<string, string | undefined>} */ env) {
  for (const name of Object.keys(env)) if (OF_PRODUCT.test(name) && name !== KEPT) delete env[name]
}
