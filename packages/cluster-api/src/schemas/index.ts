// The codecs of the schema registry, the cluster's own registry, and files of schemas.
export { codec, type RegistryCodecOptions } from './codec.ts'
export { listenFailure } from './listen-failure.ts'
export { OwnRegistry } from './own-registry.ts'
export { type ProvidedSchema, readProvidedSchemas } from './provide.ts'
export { compatibilityOf, type GivenSchema, schemaIn, withVersions } from './schema-file.ts'
