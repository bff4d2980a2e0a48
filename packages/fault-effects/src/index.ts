// The fates that faults decide, and their effect on a connection, in the simulator and in a live broker alike.
export { altered, refusalOf, responseIn } from './answers.ts'
export { CallSocket } from './call-socket.ts'
export type {
  AttemptFate,
  CallFate,
  DiskFate,
  Healable,
  MessageFate,
  PowerLoss,
  SegmentFate,
} from './fates.ts'
export { FaultTimers } from './fault-timers.ts'
export { joined, RequestFrames } from './frames.ts'
export { PartQueue } from './part-queue.ts'
export { type Asked, askedIn } from './request.ts'
