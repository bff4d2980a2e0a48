// All that a system of plain actors does not need. In the bundle, this module and its imports are loaded when one of
// these names is first used (.ci/bundle-plugin.mjs). Import it as a namespace, and pass on only its functions.
export { openTelemetry } from '@actorlog/client'
export { Caller, entity } from '@actorlog/entities'
export { listEntityIds } from '@actorlog/entities/tools'
export { processor, StateReader } from '@actorlog/processors'
export {
  accessOf,
  clientOf,
  connectMainThread,
  doorsOfThread,
  simulatedTimeOf,
} from '@actorlog/stateful-engine/cluster'
export { loadLmdb, Member } from '@actorlog/stateful-engine/engine'
export { checkRun, prepareKind, refOf } from '@actorlog/stateful-engine/messages'
export { workflow, workflowRefOf } from '@actorlog/workflows'
export {
  acceptWorkflow,
  checkWorkflow,
  listWorkflowRuns,
  STATUSES,
} from '@actorlog/workflows/tools'
export { openFilesWarning } from './open-files.ts'
export { reportSystemMetrics } from './system-metrics.ts'
