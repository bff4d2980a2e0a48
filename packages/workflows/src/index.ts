// Defines workflows, and calls their runs.
export type { WorkflowContext, WorkflowStepContext, WorkflowStepOptions } from './context.ts'
export type { WorkflowSchedule } from './decisions/schedule.ts'
export { type WorkflowOptions, workflow } from './definition.ts'
export { type WorkflowRef, workflowRefOf } from './ref.ts'
