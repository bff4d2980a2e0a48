// Injects, lists and heals faults in a cluster of real threads.
export { type Fault, type FaultInfo, type FaultLimits, type FaultSpec, infoOf } from './fault.ts'
export { type FaultOptions, type Faults, faultsOf } from './faults.ts'
export { registryOf } from './registry-of.ts'
export {
  brokerFault,
  type ClockFaults,
  clockFaults,
  type DiskFaults,
  diskFaults,
  type LinkEnd,
  type LinkFaults,
  linkFaults,
  partitionFault,
  type RespondOptions,
  respondFault,
} from './short-forms.ts'
