// The ways to write plans: TypeScript, YAML, and plans as JSON.

export {
  addressText,
  type DatabaseAddress,
  databaseAddress,
  type FileAddress,
  type MongoAddress,
  type ServerAddress,
  serviceAddress,
  whyNoAddress,
  withDirectConnection,
} from './address.ts'
export { type Catalogue, drawParam, drawParams } from './catalogue.ts'
export { type CompileOptions, compileScenario } from './compile-scenario.ts'
export { Field } from './field.ts'
export { DEFAULT_VALUE, feedAt } from './parse-application.ts'
export { databaseName, queryOf } from './parse-databases.ts'
export { type ParsedFault, parseFault } from './parse-fault.ts'
export { httpAt } from './parse-http.ts'
export { parsePlan } from './parse-plan.ts'
export { readScenario } from './read-scenario.ts'
export type {
  FaultWords,
  Scenario,
  ScenarioExpectation,
  ScenarioFault,
  ScenarioMoment,
  ScenarioStore,
  ScenarioTopic,
  ScenarioTrigger,
  ScenarioWorkload,
} from './scenario.ts'
export { ScenarioError } from './scenario-error.ts'
export { FaultList, fault, faults, scenario, target, when, workload } from './words.ts'
export type { WorkloadCalls, WorkloadDescription } from './workload-description.ts'
