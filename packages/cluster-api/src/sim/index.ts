// Simulations: one in a test, or a search through many.

export { type Hunt, type HuntOptions, hunt, verdictOf } from './hunt.ts'
export {
  excusedText,
  failureText,
  libraryExcusedText,
  neverFiredText,
  otherFailuresText,
  spanLine,
  storyLines,
  storyOfFailure,
} from './hunt-text.ts'
export {
  type SimFinding,
  type SimOptions,
  type SimOutcome,
  SimulationError,
  sim,
  simTest,
} from './sim.ts'
export { plansOf, program, type Span, type Subject, type Swarm, swarm } from './subject.ts'
