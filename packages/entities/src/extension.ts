// The parts of an entity on which workflows are built.

export { type Asker, HandlerAsks } from './handler/asks.ts'
export type {
  Extension,
  ExtensionFigures,
  ExtensionHost,
  GuardedQueue,
} from './handler/extension.ts'
export type { HandlerCall } from './handler/handler-call.ts'
export type { Mail } from './mailbox/mail.ts'
export { Queue } from './mailbox/queue.ts'
export {
  decodeParked,
  decodeTimer,
  type EntityFigures,
  entityIn,
  HELD,
  type Hold,
  holdKey,
  isRepeating,
  numberedKey,
  PARKED,
  SPILLED,
  STATE,
  stateKey,
  TIMER,
} from './store/records.ts'
export { firstDelayMs, type Repetition, repetitionOf } from './store/ticks.ts'
