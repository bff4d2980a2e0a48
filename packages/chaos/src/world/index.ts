// Everything that faults can control: hooks and switches.
export { type Call, type CallFate, type Calls, callOf } from './calls.ts'
export type { Clocks } from './clocks.ts'
export type { ClusterView, PartitionView } from './cluster-view.ts'
export {
  type Damage,
  type DamagePlace,
  type DiskCall,
  type DiskFate,
  type Disks,
  SECOND_DISK,
} from './disks.ts'
export { type FilePlace, filePlace, isOfQuorum } from './file-place.ts'
export { type Hook, type Removal, type Rule, Rules } from './hook.ts'
export { markedWorld } from './marked-world.ts'
export type {
  Attempt,
  AttemptFate,
  Link,
  MessageFate,
  Network,
  Party,
  PeerMessage,
  Segment,
  SegmentFate,
} from './network.ts'
export type { PowerLoss, Processes, ProcessState } from './processes.ts'
export type { AdminRequest, Clients, Marker, RegistryFate, Scheduling, World } from './world.ts'
