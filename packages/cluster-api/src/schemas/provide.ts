// The `schemas` of a configuration file: read before the start, and registered in their order after it.

import { dirname, resolve } from 'node:path'
import { ActorlogError } from '@actorlog/client'
import type { CompatibilityLevel } from '@actorlog/record-schemas'
import { type RegistryConnection, SchemaRegistryClient } from '@actorlog/schema-registry/client'
import { ExplainedError, usageError } from '@actorlog/user-io'
import { readTextFile, withoutSlashComments } from '@actorlog/user-io/input'
import { compatibilityOf, type GivenSchema, schemaIn, withVersions } from './schema-file.ts'

/** A schema that a subject must have. */
export interface ProvidedSchema extends GivenSchema {
  readonly subject: string
  readonly file: string
  readonly compatibility: CompatibilityLevel | undefined
}

interface Entry extends Pick<ProvidedSchema, 'subject' | 'file' | 'references'> {
  readonly type?: string | undefined
  readonly compatibility?: string | undefined
}

export function readProvidedSchemas(
  configFile: string,
  entries: readonly Entry[],
): ProvidedSchema[] {
  return entries.map(({ subject, references, ...entry }, at) => {
    const file = resolve(dirname(configFile), entry.file)
    try {
      return {
        subject,
        file,
        ...schemaIn(file, readTextFile(file, withoutSlashComments), entry.type, references),
        compatibility: compatibilityOf(entry.compatibility),
      }
    } catch (error) {
      throw error instanceof ExplainedError
        ? usageError(`${configFile}: schemas.${at}: ${error.message}`)
        : error
    }
  })
}

/** A schema that the subject has already changes nothing. */
export async function provideSchemas(
  connection: RegistryConnection,
  schemas: readonly ProvidedSchema[],
): Promise<void> {
  const registry = new SchemaRegistryClient(connection)
  for (const given of schemas) {
    const { subject, file, compatibility } = given
    try {
      if (compatibility !== undefined && compatibility !== (await registry.compatibility(subject)))
        await registry.setCompatibility(subject, compatibility)
      await registry.register(subject, await withVersions(registry, given))
    } catch (cause) {
      if (!(cause instanceof ActorlogError)) throw cause
      const detail = { code: cause.code, why: [cause.message], cause }
      throw new ExplainedError(`cannot register ${file} as ${subject}`, detail)
    }
  }
}
