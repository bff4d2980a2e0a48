// The definition of one setting: name, type, default, valid values, update mode, meaning. Everything that lists
// settings (DescribeConfigs, command-line help, docs) is generated from these.

/** Kafka's types of settings. */
export type ConfigType =
  'boolean' | 'string' | 'int' | 'short' | 'long' | 'double' | 'list' | 'class' | 'password'

/** A parsed value: numbers for int, short, long and double; a list for list; null for unset. */
export type ConfigValue = boolean | number | string | readonly string[] | null

/** Whether a broker setting can be changed at runtime, and in which scope. */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide'

/** Constraints of a value besides its type. */
export interface Validity {
  /** For docs: `[0,...]`, `[compact, delete]`. */
  readonly words: string
  /** Why the value is invalid, or undefined. */
  fault(value: ConfigValue): string | undefined
  /** The part of an invalid value to show in the error; by default all of it. */
  shown?(value: ConfigValue): string
}

/** A check beyond the range that Kafka applies when it validates all settings of a broker; returns a whole sentence. */
export type Requirement = (value: ConfigValue) => string | undefined

/** Another setting that can provide the value, perhaps in another unit. */
export interface ConfigSynonym {
  readonly name: string
  /** Factor for the other setting's value, such as from hours to milliseconds. */
  readonly scale: number
}

/** One setting. */
export interface ConfigKey {
  readonly name: string
  readonly type: ConfigType
  readonly default: ConfigValue
  readonly documentation: string
  readonly update: UpdateMode
  readonly valid: Validity | undefined
  readonly requires: Requirement | undefined
  /** Settings that apply when this one is not set, highest precedence first. */
  readonly synonyms: readonly ConfigSynonym[]
  /** Accepted but not listed: for tests and special cases. */
  readonly internal: boolean
}

/** Optional parts of a definition. */
export interface KeyOptions {
  readonly update?: UpdateMode
  readonly valid?: Validity
  readonly requires?: Requirement
  readonly synonyms?: readonly (string | ConfigSynonym)[]
  readonly internal?: boolean
}

/** The nearest number to Java's `Long.MAX_VALUE`; formatted as 9223372036854775807. */
export const LONG_MAX: number = 2 ** 63
/** Java's `Integer.MAX_VALUE`. */
export const INT_MAX = 2_147_483_647

export function boolean(
  name: string,
  value: boolean,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('boolean', name, value, documentation, options)
}

export function int(
  name: string,
  value: number | null,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('int', name, value, documentation, options)
}

export function short(
  name: string,
  value: number | null,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('short', name, value, documentation, options)
}

export function long(
  name: string,
  value: number | null,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('long', name, value, documentation, options)
}

export function double(
  name: string,
  value: number,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('double', name, value, documentation, options)
}

export function text(
  name: string,
  value: string | null,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('string', name, value, documentation, options)
}

export function list(
  name: string,
  value: readonly string[] | null,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('list', name, value, documentation, options)
}

export function javaClass(
  name: string,
  value: string | null,
  documentation: string,
  options?: KeyOptions,
): ConfigKey {
  return define('class', name, value, documentation, options)
}

export function password(name: string, documentation: string, options?: KeyOptions): ConfigKey {
  return define('password', name, null, documentation, options)
}

function define(
  type: ConfigType,
  name: string,
  value: ConfigValue,
  documentation: string,
  options: KeyOptions = {},
): ConfigKey {
  const synonyms = (options.synonyms ?? []).map((synonym) =>
    typeof synonym === 'string' ? { name: synonym, scale: 1 } : synonym,
  )
  return Object.freeze({
    name,
    type,
    default: value,
    documentation,
    update: options.update ?? 'read-only',
    valid: options.valid,
    requires: options.requires,
    synonyms,
    internal: options.internal ?? false,
  })
}
