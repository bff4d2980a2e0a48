// The catalogue of faults: one file per kind, one folder per family.
import { assert } from '@actorlog/assert'
import { applicationFaults } from './application/index.ts'
import { clientFaults } from './client/index.ts'
import { clockFaults } from './clock/index.ts'
import { clusterFaults } from './cluster/index.ts'
import { diskFaults } from './disk/index.ts'
import type { AnyFaultKind } from './fault.ts'
import { networkFaults } from './network/index.ts'
import { processFaults } from './process/index.ts'
import { protocolFaults } from './protocol/index.ts'
import { registryFaults } from './registry/index.ts'
import { resourceFaults } from './resource/index.ts'
import { schedulingFaults } from './scheduling/index.ts'

export { isServiceFault } from './application/index.ts'
export { SURVIVABLE_ERRORS } from './application/survivable-errors.ts'
export type {
  AnyFaultKind,
  BegunFault,
  FaultBudget,
  FaultFamily,
  FaultKind,
  ParamRange,
} from './fault.ts'
export { isLiveOnly, whySimulationOnly } from './simulation-only.ts'
export { brokersOf, linksOf } from './targets.ts'

/** All kinds, by family. */
export const faultKinds: readonly AnyFaultKind[] = [
  ...processFaults,
  ...networkFaults,
  ...diskFaults,
  ...clockFaults,
  ...resourceFaults,
  ...schedulingFaults,
  ...protocolFaults,
  ...clusterFaults,
  ...clientFaults,
  ...registryFaults,
  ...applicationFaults,
]

const byId: ReadonlyMap<string, AnyFaultKind> = new Map(faultKinds.map((kind) => [kind.id, kind]))
assert(byId.size === faultKinds.length, 'each kind of fault has an id of its own')

/** The kind with this id or name; undefined when there is none. */
export function faultKind(idOrName: string): AnyFaultKind | undefined {
  return byId.get(idOrName) ?? faultKinds.find(({ name }) => name === idOrName)
}
export { rewritten } from './protocol/rewrite.ts'
