// Decides which node is the active controller, for `status`, `doctor` and the console. Pure.

/** What one node says. A node that is down says -1. */
export interface ControllerReport {
  readonly nodeId: number
  /** The leader of the quorum that it names, or -1. */
  readonly controllerId: number
  /** How far it has read the metadata. */
  readonly metadataOffset: number
}

/**
 * -1 if there is none. A voter that cannot win an election goes on naming the last leader, so a node's word about
 * itself counts more than that of the others. Of two leaders, the one with the older metadata has been replaced.
 */
export function activeControllerOf(reports: readonly ControllerReport[]): number {
  const isDenied = (id: number): boolean =>
    id < 0 || reports.some(({ nodeId, controllerId }) => nodeId === id && controllerId !== id)
  const newestFirst = reports.toSorted((a, b) => b.metadataOffset - a.metadataOffset)
  return newestFirst.find(({ controllerId }) => !isDenied(controllerId))?.controllerId ?? -1
}
