// The language of schemas: Kafka's message files as written, and in the resolved form that the emitters use, where
// every field has its type, versions, default and struct.
import type { VersionRange } from './versions.ts'

/** A schema file as JSON.parse gives it. */
export interface SchemaFile {
  readonly apiKey?: number
  readonly type: string
  readonly name: string
  readonly listeners?: readonly string[]
  readonly validVersions: string
  readonly flexibleVersions?: string
  readonly latestVersionUnstable?: boolean
  readonly fields?: readonly FieldEntry[]
  readonly commonStructs?: readonly StructEntry[]
}

/** One field as written. */
export interface FieldEntry {
  readonly name: string
  readonly type: string
  readonly versions?: string
  readonly nullableVersions?: string
  readonly taggedVersions?: string
  readonly flexibleVersions?: string
  readonly tag?: number
  readonly default?: string | number | boolean | null
  readonly ignorable?: boolean
  readonly mapKey?: boolean
  readonly entityType?: string
  readonly zeroCopy?: boolean
  readonly fields?: readonly FieldEntry[]
}

/** A struct that several fields use, as written. */
export interface StructEntry {
  readonly name: string
  readonly versions?: string
  readonly fields: readonly FieldEntry[]
}

/** Types with a fixed size. */
export const FIXED_SIZES: Readonly<Record<string, number>> = {
  bool: 1,
  int8: 1,
  int16: 2,
  uint16: 2,
  int32: 4,
  uint32: 4,
  int64: 8,
  int64OrMax: 8,
  int64Nearest: 8,
  int64Clamped: 8,
  int64Opaque: 8,
  float64: 8,
  uuid: 16,
}

/** Java's Long.MAX_VALUE, the default of some int64 fields, as the nearest number. */
export const LONG_MAX: number = 2 ** 63

/**
 * int64OrMax may be Long.MAX_VALUE, often by default; int64Nearest is rounded beyond 2^53; int64Clamped ends at
 * ±(2^53 - 1); int64Opaque is not a quantity, and stays a bigint.
 */
export type ScalarKind = keyof typeof FIXED_SIZES | 'string' | 'bytes' | 'bytesView' | 'records'

/** A resolved type. */
export type FieldType =
  | { readonly kind: 'scalar'; readonly scalar: ScalarKind }
  | { readonly kind: 'array'; readonly element: FieldType }
  | { readonly kind: 'struct'; readonly struct: Struct }

/** A literal, null, or undefined for the empty struct, list or bytes. */
export type Default = number | bigint | boolean | string | null | undefined

/** A resolved field. Its ranges are clipped to the versions its struct exists in. */
export interface Field {
  /** The name in TypeScript: the schema's with a lowercase first letter. */
  readonly name: string
  readonly type: FieldType
  /** Versions in which the field exists. */
  readonly versions: VersionRange
  /** Versions in which it is an ordinary, untagged field. */
  readonly inline: VersionRange
  /** Versions in which it is in the tag section. */
  readonly tagged: VersionRange
  readonly tag: number
  readonly nullable: VersionRange
  /** Versions in which its lengths are compact. */
  readonly flexible: VersionRange
  readonly default: Default
  readonly hasDefault: boolean
  readonly ignorable: boolean
  readonly mapKey: boolean
  readonly entityType: string | undefined
}

/** A resolved struct; the message's root is one. */
export interface Struct {
  /** The name of its TypeScript interface: message name + Kafka's struct name. */
  readonly name: string
  readonly versions: VersionRange
  /** Versions in which it ends with a tag section. */
  readonly flexible: VersionRange
  readonly fields: readonly Field[]
}

/** A resolved message. */
export interface Message {
  readonly name: string
  readonly type: string
  readonly apiKey: number | undefined
  readonly listeners: readonly string[]
  readonly versions: VersionRange
  readonly flexible: VersionRange
  readonly latestVersionUnstable: boolean
  readonly root: Struct
  /** All structs, the root last, each after those it uses. */
  readonly structs: readonly Struct[]
}
