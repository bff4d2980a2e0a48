export { readUpTo } from '@actorlog/client'
export type { RawRecord } from './cluster/plain-bytes.ts'
export type { ClusterConnection } from './cluster/thread-client.ts'
export type { TopicOptions } from './cluster/topic-options.ts'
export { entity, processor, workflow } from './definitions.ts'
export { actor, type DurableOptions } from './durable/durable-actor.ts'
export type { RunningProcessor } from './engine/group/member.ts'
export type { ProgramPartitionView, ProgramView } from './engine/group/program-view.ts'
export type { BlockedKey } from './engine/program/program.ts'
export { PROGRESS } from './engine/store/read-changelog.ts'
export type { EntityOptions } from './entity/definition.ts'
export type { EntityContext } from './entity/handler/context.ts'
export type { EntityFigures } from './entity/store/records.ts'
export { deleteEntity } from './entity/tools/asking.ts'
export { entityFailures } from './entity/tools/failures.ts'
export { type EntityIdOptions, type EntityIdPage, listEntityIds } from './entity/tools/ids.ts'
export {
  describeEntityKind,
  type EntityDescription,
  type EntityKindDescription,
  type EntityPartitionDescription,
  type EntityTotals,
  listEntityKinds,
  readEntity,
} from './entity/tools/reading.ts'
export type { EntityTimer, EntityTimers, TimerSchedule } from './handlers/timers.ts'
export { RETRY_MS } from './messages/limits.ts'
export type { EntityCallOptions, EntityDefinition, EntityRef } from './messages/ref.ts'
export type { ToldWorkflow, WorkflowDefinition } from './messages/workflow-tells.ts'
export type { ProcessorDefinition } from './processor/definition.ts'
export type {
  ClosedWindow,
  KeyedContext,
  ProcessorContext,
  ProcessorOptions,
  ToldEntity,
  WindowState,
} from './processor/options.ts'
export type {
  ProcessorReader,
  ProcessorState,
  ProcessorStatesOptions,
} from './processor/reading/state-reader.ts'
export type { TimeWindow } from './processor/records/windows.ts'
export type { Table } from './processor/tables/table-reader.ts'
export { processorFailures } from './processor/tools/failures.ts'
export { type ProcessorKeyDescription, readProcessorKey } from './processor/tools/keys.ts'
export {
  describeProcessor,
  listProcessors,
  type ProcessorDescription,
  type ProcessorFigures,
} from './processor/tools/reading.ts'
export {
  type BlockedWork,
  blockedWorkOf,
  type GroupProgram,
  programOfGroup,
} from './program-groups.ts'
export { System, type SystemOptions, type SystemPage, type SystemView } from './system.ts'
export type { FailureChoice, Failures, FailureTools, SettledFailures } from './tools/failures.ts'
export type { PartitionOwner } from './tools/owners.ts'
export type { TimerDescription } from './tools/timers.ts'
export { unfinishedWork } from './unfinished-work.ts'
export type {
  WorkflowContext,
  WorkflowStepContext,
  WorkflowStepOptions,
} from './workflow/context.ts'
export type { WorkflowSchedule } from './workflow/decisions/schedule.ts'
export type { WorkflowOptions } from './workflow/definition.ts'
export type { WorkflowRef } from './workflow/ref.ts'
export { kindOfWorkflow, workflowOfKind } from './workflow/store/kind.ts'
export { isEndedEntry } from './workflow/store/records.ts'
export { acceptDifferences, type WorkflowAcceptance } from './workflow/tools/accept.ts'
export {
  checkWorkflow,
  type WorkflowCheck,
  type WorkflowCheckOptions,
} from './workflow/tools/check.ts'
export type { WorkflowRun, WorkflowStatus, WorkflowStep } from './workflow/tools/descriptions.ts'
export type { WorkflowDifference } from './workflow/tools/difference-list.ts'
export {
  acceptWorkflowRuns,
  cancelWorkflowRun,
  listWorkflowRuns,
  listWorkflows,
  readWorkflowRun,
  retryWorkflowRun,
  signalWorkflowRun,
  type WorkflowRunDescription,
  type WorkflowRuns,
} from './workflow/tools/stored-runs.ts'
