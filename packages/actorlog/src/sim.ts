// `actorlog/sim`: clusters in virtual time, for programs and tests.
export {
  type FaultWords,
  fault,
  faults,
  type Scenario,
  type ScenarioFault,
  scenario,
  target,
  when,
  workload,
} from '@actorlog/chaos/scenario'
export {
  type SimFinding,
  type SimOptions,
  type SimOutcome,
  SimulationError,
  sim,
  simTest,
} from '@actorlog/cluster-api/sim/sim'
export {
  program,
  type Span,
  type Subject,
  type Swarm,
  swarm,
} from '@actorlog/cluster-api/sim/subject'
export type { ProgramContext } from '@actorlog/simulator'
