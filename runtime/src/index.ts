export type {
  Actor,
  ActorRef,
  AnyRef,
  AskFailure,
  AskOf,
  BodyOf,
  MessageOf,
  ReplyOf,
  ReplyTo,
  Sent,
  Signal,
  TellOf,
} from './actor.ts'
export type { Block } from './arena/block.ts'
export type { BodyCodec, CodecMemory, ProtocolCodec } from './codec/codec.ts'
export { plainCodec } from './codec/plain-codec.ts'
export type { BaseContext, Context, Doors, Memory } from './context.ts'
export { ActorError, type ActorErrorCode } from './errors.ts'
export type { HostedSystemOptions } from './hosting/hosted-system.ts'
export type { LinkJudge } from './hosting/judged-links.ts'
export type { GivenDoors, OpenDoors } from './hosting/node-doors.ts'
export type {
  ActorDetail,
  ActorEntry,
  RemoteInspector,
  RingFill,
  ThreadListing,
  ThreadLoad,
  TraceEntry,
  TraceFilter,
} from './inspection/reports.ts'
export {
  type ActorKind,
  type AnyKind,
  type AnyOutline,
  actorKind,
  type KindOutline,
} from './kinds.ts'
export { LocalSystem } from './local-system.ts'
export { KeyedRandom, RandomKey } from './random/keyed-random.ts'
export { Arrivals, OrderedRoute } from './simulated/arrivals.ts'
export type { NodePace } from './simulated/node-pace.ts'
export type { Delivery, SimulatedSystemOptions } from './simulated/options.ts'
export type { Passage, PassageFate } from './simulated/passage.ts'
export { SimulatedSystem } from './simulated/simulated-system.ts'
export type {
  ActorSystem,
  NodeCounters,
  SpawnOptions,
  Supervision,
  SystemEvent,
} from './system.ts'
export { ThreadLocal, type ThreadScope } from './thread-local.ts'
export type { LinkFaults } from './threads/link-faults.ts'
export type { ThreadOptions } from './threads/supervisor.ts'
export type { ThreadModule } from './threads/thread-module.ts'
export { ThreadSystem, type ThreadSystemOptions } from './threads/thread-system.ts'
