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
  program,
  type SimFinding,
  type SimOptions,
  type SimOutcome,
  SimulationError,
  type Span,
  type Subject,
  type Swarm,
  sim,
  simTest,
  swarm,
} from '@actorlog/cluster-api/sim'
export type { ProgramContext } from '@actorlog/simulator'
