// The rules of a start that the command line shares with `Cluster`.

export { addressVariables, frameworkVariables } from './cluster/address-variables.ts'
export { chosenKafkaVersion, chosenTiming, variableSource } from './cluster/choices.ts'
export { limitWarnings } from './cluster/limit-warnings.ts'
export type { SecuredOptions } from './cluster/listener-options.ts'
export { nodeIdWarnings } from './cluster/node-id-warning.ts'
export { areRacks, RACKS_FORM } from './cluster/racks.ts'
