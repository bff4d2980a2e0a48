export { readUpTo } from '@actorlog/client'
export { actor, type DurableOptions } from '@actorlog/durable-actors'
export type { EntityContext, EntityOptions } from '@actorlog/entities'
export type { EntityFigures } from '@actorlog/entities/extension'
export {
  deleteEntity,
  describeEntityKind,
  type EntityDescription,
  type EntityIdOptions,
  type EntityIdPage,
  type EntityKindDescription,
  type EntityPartitionDescription,
  type EntityTotals,
  entityFailures,
  listEntityIds,
  listEntityKinds,
  readEntity,
} from '@actorlog/entities/tools'
export type {
  ClosedWindow,
  KeyedContext,
  ProcessorContext,
  ProcessorDefinition,
  ProcessorOptions,
  ProcessorReader,
  ProcessorState,
  ProcessorStatesOptions,
  Table,
  ToldEntity,
  WindowState,
} from '@actorlog/processors'
export type { TimeWindow } from '@actorlog/processors/tools'
export {
  describeProcessor,
  listProcessors,
  type ProcessorDescription,
  type ProcessorFigures,
  type ProcessorKeyDescription,
  processorFailures,
  readProcessorKey,
} from '@actorlog/processors/tools'
export type { ClusterConnection, RawRecord, TopicOptions } from '@actorlog/stateful-engine/cluster'
export type {
  ProgramPartitionView,
  ProgramView,
  RunningProcessor,
} from '@actorlog/stateful-engine/engine'
export { PROGRESS } from '@actorlog/stateful-engine/engine'
export type {
  EntityTimer,
  EntityTimers,
  TimerSchedule,
} from '@actorlog/stateful-engine/handlers'
export type {
  EntityCallOptions,
  EntityDefinition,
  EntityRef,
  ToldWorkflow,
  WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
export { RETRY_MS } from '@actorlog/stateful-engine/messages'
export type { BlockedKey } from '@actorlog/stateful-engine/program'
export type {
  FailureChoice,
  Failures,
  FailureTools,
  PartitionOwner,
  SettledFailures,
  TimerDescription,
} from '@actorlog/stateful-engine/tools'
export type {
  WorkflowContext,
  WorkflowOptions,
  WorkflowRef,
  WorkflowSchedule,
  WorkflowStepContext,
  WorkflowStepOptions,
} from '@actorlog/workflows'
export type {
  WorkflowDifference,
  WorkflowRun,
  WorkflowStatus,
  WorkflowStep,
} from '@actorlog/workflows/tools'
export {
  acceptDifferences,
  acceptWorkflowRuns,
  cancelWorkflowRun,
  checkWorkflow,
  isEndedEntry,
  kindOfWorkflow,
  listWorkflowRuns,
  listWorkflows,
  readWorkflowRun,
  retryWorkflowRun,
  signalWorkflowRun,
  type WorkflowAcceptance,
  type WorkflowCheck,
  type WorkflowCheckOptions,
  type WorkflowRunDescription,
  type WorkflowRuns,
  workflowOfKind,
} from '@actorlog/workflows/tools'
export { entity, processor, workflow } from './definitions.ts'
export {
  type BlockedWork,
  blockedWorkOf,
  type GroupProgram,
  programOfGroup,
} from './program-groups.ts'
export {
  StatefulSystem,
  type StatefulSystemOptions,
  type SystemPage,
  type SystemView,
} from './system.ts'
export { unfinishedWork } from './unfinished-work.ts'
