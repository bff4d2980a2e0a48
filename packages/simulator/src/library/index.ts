// Workloads that run what users import, and the plans that contain them.
export { drawSearchPlan, simCatalogue } from './draw-search-plan.ts'
export { startSystem } from './workloads/actor-system.ts'
export { TALLY_ID, tallyOf } from './workloads/workflow-tally.ts'
