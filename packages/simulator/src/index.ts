export { checkers, type Evidence, type Finding } from '@actorlog/simulator-checkers/checkers'
export { History, type Operation } from '@actorlog/simulator-checkers/history'
export { type Invariant, invariants } from '@actorlog/simulator-checkers/invariants'
export type { ProgramContext } from './hosted/inside/program-context.ts'
export { REPRO_BYTES_MAX, REPRO_VERSION, type Repro } from './repro/repro.ts'
export { simulate } from './run/simulate.ts'
export type {
  Fired,
  RunCounts,
  Simulate,
  SimulateOptions,
  TimelineEntry,
  Verdict,
} from './run/verdict.ts'
export type { Shrink, ShrinkOptions, ShrinkStep, Shrunk } from './shrink/shrinking.ts'
export { workloadKinds } from './workloads/index.ts'
export type { Kernel } from './world/kernel.ts'
export type { CallPart, ClockPart, DiskPart, NetworkPart } from './world/parts.ts'
