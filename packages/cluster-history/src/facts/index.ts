// What a test or a command has done to a cluster, as facts and as text.

export { avoidableWaitMs, idleBrokerWaitMs } from './avoidable-waits.ts'
export { type Notes, notesOf } from './cluster-notes.ts'
export { groupBy, keyOf, largest, sum } from './fact.ts'
export { factText } from './fact-text.ts'
export { type FactsSource, factsOf, type TestFacts } from './facts-source.ts'
export { type Outcome, outcomeOf, rankOf, sumOfOutcomes, type TimedFact } from './outcome.ts'
export {
  factLines,
  factMessage,
  failedSetUpText,
  failureLines,
  incompleteLines,
  outcomeJson,
  setUpText,
  stoppedLine,
  testHistoryText,
  testText,
  UNUSED_WARNING,
} from './outcome-text.ts'
export {
  EXEC_CLIENT_ID,
  OWN_CLIENT_IDS,
  OWN_HISTORY,
  RESET_CLIENT_ID,
  RUN_HISTORY,
} from './own-clients.ts'
export { RegistryNotes } from './registry-notes.ts'
