// All that a system of plain actors does not need. In the bundle, this module and its imports are loaded when one of
// these names is first used (.ci/bundle-plugin.mjs). Import it as a namespace, and pass on only its functions.
export { openTelemetry } from '@actorlog/client'
export { Caller } from '@actorlog/entities/calls/caller'
export { entity } from '@actorlog/entities/definition'
export { listEntityIds } from '@actorlog/entities/tools/ids'
export { processor } from '@actorlog/processors/definition'
export { StateReader } from '@actorlog/processors/reading/state-reader'
export {
  accessOf,
  clientOf,
  connectMainThread,
  doorsOfThread,
  simulatedTimeOf,
} from '@actorlog/stateful-engine/cluster/thread-client'
export { Member } from '@actorlog/stateful-engine/engine/group/member'
export { loadLmdb } from '@actorlog/stateful-engine/engine/store/disk'
export { refOf } from '@actorlog/stateful-engine/messages/ref'
export { prepareKind } from '@actorlog/stateful-engine/messages/topics'
export { checkRun } from '@actorlog/stateful-engine/messages/workflow-tells'
export { workflow } from '@actorlog/workflows/definition'
export { workflowRefOf } from '@actorlog/workflows/ref'
export { acceptWorkflow } from '@actorlog/workflows/tools/accept'
export { checkWorkflow } from '@actorlog/workflows/tools/check'
export { listWorkflowRuns, STATUSES } from '@actorlog/workflows/tools/stored-runs'
export { openFilesWarning } from './open-files.ts'
export { reportSystemMetrics } from './system-metrics.ts'
