export { readUpTo } from '@actorlog/client'
export { actor, type DurableOptions } from '@actorlog/durable-actors/durable-actor'
export type { EntityOptions } from '@actorlog/entities/definition'
export type { EntityContext } from '@actorlog/entities/handler/context'
export type { EntityFigures } from '@actorlog/entities/store/records'
export { deleteEntity } from '@actorlog/entities/tools/asking'
export { entityFailures } from '@actorlog/entities/tools/failures'
export {
  type EntityIdOptions,
  type EntityIdPage,
  listEntityIds,
} from '@actorlog/entities/tools/ids'
export {
  describeEntityKind,
  type EntityDescription,
  type EntityKindDescription,
  type EntityPartitionDescription,
  type EntityTotals,
  listEntityKinds,
  readEntity,
} from '@actorlog/entities/tools/reading'
export type { ProcessorDefinition } from '@actorlog/processors/definition'
export type {
  ClosedWindow,
  KeyedContext,
  ProcessorContext,
  ProcessorOptions,
  ToldEntity,
  WindowState,
} from '@actorlog/processors/options'
export type {
  ProcessorReader,
  ProcessorState,
  ProcessorStatesOptions,
} from '@actorlog/processors/reading/state-reader'
export type { TimeWindow } from '@actorlog/processors/records/windows'
export type { Table } from '@actorlog/processors/tables/table-reader'
export { processorFailures } from '@actorlog/processors/tools/failures'
export { type ProcessorKeyDescription, readProcessorKey } from '@actorlog/processors/tools/keys'
export {
  describeProcessor,
  listProcessors,
  type ProcessorDescription,
  type ProcessorFigures,
} from '@actorlog/processors/tools/reading'
export type { RawRecord } from '@actorlog/stateful-engine/cluster/plain-bytes'
export type { ClusterConnection } from '@actorlog/stateful-engine/cluster/thread-client'
export type { TopicOptions } from '@actorlog/stateful-engine/cluster/topic-options'
export type { RunningProcessor } from '@actorlog/stateful-engine/engine/group/member'
export type {
  ProgramPartitionView,
  ProgramView,
} from '@actorlog/stateful-engine/engine/group/program-view'
export type { BlockedKey } from '@actorlog/stateful-engine/engine/program/program'
export { PROGRESS } from '@actorlog/stateful-engine/engine/store/read-changelog'
export type {
  EntityTimer,
  EntityTimers,
  TimerSchedule,
} from '@actorlog/stateful-engine/handlers/timers'
export { RETRY_MS } from '@actorlog/stateful-engine/messages/limits'
export type {
  EntityCallOptions,
  EntityDefinition,
  EntityRef,
} from '@actorlog/stateful-engine/messages/ref'
export type {
  ToldWorkflow,
  WorkflowDefinition,
} from '@actorlog/stateful-engine/messages/workflow-tells'
export type {
  FailureChoice,
  Failures,
  FailureTools,
  SettledFailures,
} from '@actorlog/stateful-engine/tools/failures'
export type { PartitionOwner } from '@actorlog/stateful-engine/tools/owners'
export type { TimerDescription } from '@actorlog/stateful-engine/tools/timers'
export type {
  WorkflowContext,
  WorkflowStepContext,
  WorkflowStepOptions,
} from '@actorlog/workflows/context'
export type { WorkflowSchedule } from '@actorlog/workflows/decisions/schedule'
export type { WorkflowOptions } from '@actorlog/workflows/definition'
export type { WorkflowRef } from '@actorlog/workflows/ref'
export { kindOfWorkflow, workflowOfKind } from '@actorlog/workflows/store/kind'
export { isEndedEntry } from '@actorlog/workflows/store/records'
export { acceptDifferences, type WorkflowAcceptance } from '@actorlog/workflows/tools/accept'
export {
  checkWorkflow,
  type WorkflowCheck,
  type WorkflowCheckOptions,
} from '@actorlog/workflows/tools/check'
export type {
  WorkflowRun,
  WorkflowStatus,
  WorkflowStep,
} from '@actorlog/workflows/tools/descriptions'
export type { WorkflowDifference } from '@actorlog/workflows/tools/difference-list'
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
} from '@actorlog/workflows/tools/stored-runs'
export { entity, processor, workflow } from './definitions.ts'
export {
  type BlockedWork,
  blockedWorkOf,
  type GroupProgram,
  programOfGroup,
} from './program-groups.ts'
export { System, type SystemOptions, type SystemPage, type SystemView } from './system.ts'
export { unfinishedWork } from './unfinished-work.ts'
