// Puts the versions that Kafka 4.0 has removed (KIP-896) back into a schema, so that its codec can serve old clients.
import type { FieldEntry, SchemaFile } from './language.ts'

/** The contents of schemas/removed-in-4.0.json. */
export interface RemovedVersions {
  /** The APIs that began with version 0 before. */
  readonly apis: readonly string[]
  /** The fields that only removed versions have, each with the name of the field before it. */
  readonly fields: readonly {
    readonly message: string
    readonly after: string
    readonly field: FieldEntry
  }[]
}

export function withRemovedVersions(schema: SchemaFile, removed: RemovedVersions): SchemaFile {
  if (!removed.apis.includes(schema.name.replace(/(Request|Response)$/, ''))) return schema
  const own = removed.fields.filter(({ message }) => message === schema.name)
  const restored = (fields: readonly FieldEntry[]): FieldEntry[] =>
    fields.flatMap((entry) => [
      entry.fields === undefined ? entry : { ...entry, fields: restored(entry.fields) },
      ...own.filter(({ after }) => after === entry.name).map(({ field }) => field),
    ])
  const validVersions = `0-${schema.validVersions.split('-').at(-1)}`
  return { ...schema, validVersions, fields: restored(schema.fields ?? []) }
}
