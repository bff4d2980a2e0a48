// An ES module and a CommonJS module agree on the classes.
import { Cluster } from 'actorlog'

await using cluster = await Cluster.start()
export const same: import('actorlog', { with: { 'resolution-mode': 'require' }}).Cluster = cluster
