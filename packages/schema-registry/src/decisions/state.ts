// What the records of `_schemas` add up to. Only `replay` changes it, and it parses no schema.

import type { CompatibilityLevel } from '@actorlog/record-schemas'
import type { SchemaReference } from '../api.ts'
import { contextOf, isInScope, qualified, scopesOf } from './contexts.ts'
import { guidOf } from './guid.ts'
import type { Change, Config, HighestIds, Mode, SchemasRecord, StoredVersion } from './records.ts'

/** The subjects, their versions and their settings. */
export class RegistryState {
  readonly defaultCompatibility: CompatibilityLevel
  readonly maxIds: Map<string, number>
  /** The prefixes of all but the default one. */
  readonly contexts: Set<string> = new Set()
  versionCount = 0
  /** Of all stored schemas. */
  characters = 0
  /** Under null: those of the default context. */
  readonly configs: Map<string | null, Config> = new Map()
  readonly modes: Map<string | null, Mode> = new Map()
  readonly #subjects = new Map<string, Map<number, StoredVersion>>()
  readonly #byId = new Map<string, Set<StoredVersion>>()
  readonly #byGuid = new Map<string, Set<StoredVersion>>()

  constructor(
    maxIds: HighestIds = new Map(),
    defaultCompatibility: CompatibilityLevel = 'BACKWARD',
  ) {
    this.defaultCompatibility = defaultCompatibility
    this.maxIds = new Map(maxIds)
  }

  replay(change: Change): void {
    switch (change.type) {
      case 'SCHEMA':
        return this.#put(change.subject, change.version, change.value)
      case 'CONFIG':
        return setOrDelete(this.configs, change.subject, change.value)
      case 'MODE':
        return setOrDelete(this.modes, change.subject, change.value)
      case 'DELETE_SUBJECT':
        for (const it of this.versions(change.subject, false))
          if (it.version <= change.version)
            this.#put(it.subject, it.version, { ...it, deleted: true })
        return
      case 'CLEAR_SUBJECT':
        for (const subject of this.subjects(true).filter((it) => isInScope(it, change.subject)))
          for (const it of this.versions(subject, true))
            if (it.deleted) this.#put(subject, it.version, null)
        return
      case 'CONTEXT':
        return void this.contexts[change.exists ? 'add' : 'delete'](change.context)
      case 'COUNTERS':
        return raise(this.maxIds, change.maxIds)
      case 'NOOP':
        return
      default:
        change satisfies never
    }
  }

  /** The highest id that was ever given in the context. */
  maxId(context: string): number {
    return this.maxIds.get(context) ?? 0
  }

  /** The subject that is meant by this one, which may be an alias. */
  resolved(subject: string): string {
    const alias = this.configs.get(subject)?.alias
    return alias ? qualified(alias, subject) : subject
  }

  /** Where to search for a subject: one that names no context is also looked for in the others. */
  namesakes(subject: string): string[] {
    const others = contextOf(subject) === '' ? [...this.contexts].sort() : []
    return [subject, ...others.map((context) => context + subject)]
  }

  /** In alphabetical order. */
  subjects(withDeleted: boolean): string[] {
    return [...this.#subjects]
      .filter(([, versions]) => withDeleted || [...versions.values()].some((it) => !it.deleted))
      .map(([subject]) => subject)
      .sort()
  }

  /** In ascending order. */
  versions(subject: string, withDeleted: boolean): StoredVersion[] {
    return [...(this.#subjects.get(subject)?.values() ?? [])]
      .filter((it) => withDeleted || !it.deleted)
      .sort((a, b) => a.version - b.version)
  }

  /** Soft-deleted or not, here and below. */
  version(subject: string, version: number): StoredVersion | undefined {
    return this.#subjects.get(subject)?.get(version)
  }

  referenced(parent: string, { subject, version }: SchemaReference): StoredVersion | undefined {
    return this.version(qualified(subject, parent), version)
  }

  withId(context: string, id: number): StoredVersion[] {
    return [...(this.#byId.get(context + id) ?? [])]
  }

  /** Of all contexts. */
  withGuid(guid: string): StoredVersion[] {
    return [...(this.#byGuid.get(guid) ?? [])]
  }

  /** The versions that refer to one of these versions of a subject. */
  referrers(subject: string, versions: readonly number[]): StoredVersion[] {
    const wanted = new Set(versions)
    return [...this.#subjects.values()]
      .flatMap((it) => [...it.values()])
      .filter(({ subject: parent, references }) =>
        references.some(
          (it) => qualified(it.subject, parent) === subject && wanted.has(it.version),
        ),
      )
  }

  /** The settings that apply. Metadata and rules come from the nearest config alone, as in Confluent's registry. */
  configOf(subject: string | null): Config & { readonly compatibilityLevel: CompatibilityLevel } {
    const configs = scopesOf(subject).flatMap((it) => this.configs.get(it) ?? [])
    const nearest = <Name extends keyof Config>(name: Name): Config[Name] | undefined =>
      configs.find((it) => it[name] !== undefined)?.[name]
    return {
      ...configs[0],
      compatibilityLevel: nearest('compatibilityLevel') ?? this.defaultCompatibility,
      normalize: nearest('normalize'),
      compatibilityGroup: nearest('compatibilityGroup'),
      validateFields: nearest('validateFields'),
      validateNewSchemas: nearest('validateNewSchemas'),
    }
  }

  modeOf(subject: string | null): Mode {
    const modes = scopesOf(subject).flatMap((it) => this.modes.get(it) ?? [])
    return modes.find((it) => it === 'READONLY_OVERRIDE') ?? modes[0] ?? 'READWRITE'
  }

  #put(subject: string, version: number, stored: StoredVersion | null): void {
    const versions = this.#subjects.get(subject) ?? new Map<number, StoredVersion>()
    const old = versions.get(version)
    if (old !== undefined) this.#index(old, -1)
    if (stored !== null) this.#index(stored, 1)
    setOrDelete(versions, version, stored)
    setOrDelete(this.#subjects, subject, versions.size === 0 ? null : versions)
    if (stored !== null) raise(this.maxIds, [[contextOf(subject), stored.id]])
  }

  #index(stored: StoredVersion, sign: 1 | -1): void {
    const update = (index: Map<string, Set<StoredVersion>>, key: string): void => {
      const all = index.get(key) ?? new Set()
      if (sign > 0) all.add(stored)
      else all.delete(stored)
      setOrDelete(index, key, all.size === 0 ? null : all)
    }
    update(this.#byId, contextOf(stored.subject) + stored.id)
    update(this.#byGuid, guidOf(stored))
    this.versionCount += sign
    this.characters += sign * stored.schema.length
  }
}

export function raise(maxIds: Map<string, number>, ids: Iterable<readonly [string, number]>): void {
  for (const [context, id] of ids) if (id > (maxIds.get(context) ?? 0)) maxIds.set(context, id)
}

function setOrDelete<Key, Value>(map: Map<Key, Value>, key: Key, value: Value | null): void {
  if (value === null) map.delete(key)
  else map.set(key, value)
}

/** The records to write, and what to answer once they are committed. */
export interface Decision<Reply> {
  readonly records: readonly SchemasRecord[]
  readonly reply: Reply
}
