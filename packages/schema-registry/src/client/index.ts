export type { SchemaDefinition, SchemaReference, SubjectVersion } from '../api.ts'
export { type NewSchema, SchemaRegistryClient } from './registry-client.ts'
export { type RegisteredSchema, SchemaCache } from './schema-cache.ts'
export type { Exchange, RegistryConnection } from './transport.ts'
