// How a client reaches those listeners: our own by its options, and others by variables.
export {
  CLIENT_VARIABLES,
  type ClientVariables,
  clientVariables,
  propertiesInVariables,
  variablesOf,
} from './client-variables.ts'
export { type OwnClient, ownConnection, ownProperties } from './own-client.ts'
