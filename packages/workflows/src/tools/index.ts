// Reads, checks and repairs stored runs, for the system, the commands and the console.

export { causesOf, isFinal } from '../store/final-errors.ts'
export { kindOfWorkflow, workflowOfKind } from '../store/kind.ts'
export { isEndedEntry, type Outcome, RunKeys, type RunState } from '../store/records.ts'
export { acceptDifferences, acceptWorkflow, type WorkflowAcceptance } from './accept.ts'
export { checkWorkflow, type WorkflowCheck, type WorkflowCheckOptions } from './check.ts'
export type { WorkflowRun, WorkflowStatus, WorkflowStep } from './descriptions.ts'
export type { WorkflowDifference } from './difference-list.ts'
export {
  acceptWorkflowRuns,
  cancelWorkflowRun,
  listWorkflowRuns,
  listWorkflows,
  readWorkflowRun,
  retryWorkflowRun,
  STATUSES,
  signalWorkflowRun,
  type WorkflowRunDescription,
  type WorkflowRuns,
} from './stored-runs.ts'
