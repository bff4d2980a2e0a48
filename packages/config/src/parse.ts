// Text → typed value, and back. Errors have Kafka's wording, which users and tools know.
import { type ConfigKey, type ConfigType, type ConfigValue, INT_MAX, LONG_MAX } from './key.ts'

/** A value, or why the text is invalid. */
export type Parsed =
  | { readonly value: ConfigValue; readonly fault?: undefined }
  | { readonly value?: undefined; readonly fault: string }

const LONG_MAX_TEXT = '9223372036854775807'
const SHORT_MAX = 32_767

/** Parses `text` as a value of `key`. */
export function parseValue(key: ConfigKey, text: string): Parsed {
  const parsed = parseType(key, text)
  if (parsed.fault !== undefined) return { fault: sentence(key, text, parsed.fault) }
  const { value } = parsed
  const wrong = key.valid?.fault(value)
  if (wrong !== undefined) {
    const shown = key.valid?.shown?.(value) ?? formatValue(value, key.type) ?? 'null'
    return { fault: sentence(key, shown, wrong) }
  }
  const missing = key.requires?.(value)
  return missing === undefined ? parsed : { fault: `requirement failed: ${missing}` }
}

/** Formats a value for properties files and responses, as Java does; null stays null. */
export function formatValue(value: ConfigValue, type?: ConfigType): string | null {
  if (value === null) return null
  if (type === 'double') return formatDouble(Number(value))
  if (value === LONG_MAX) return LONG_MAX_TEXT
  return Array.isArray(value) ? value.join(',') : String(value)
}

function sentence(key: ConfigKey, value: string, fault: string): string {
  return `Invalid value ${value} for configuration ${key.name}: ${fault}`
}

/** As Java's `Double.toString`: with a decimal point, and with an exponent below 1e-3 and from 1e7 on. */
function formatDouble(value: number): string {
  const size = Math.abs(value)
  if (size === Number.POSITIVE_INFINITY) return String(value)
  if (size === 0 || (size >= 1e-3 && size < 1e7)) return withPoint(String(value))
  const [digits = '', exponent] = value.toExponential().split(/e\+?/)
  return `${withPoint(digits)}E${exponent}`
}

function withPoint(digits: string): string {
  return digits.includes('.') ? digits : `${digits}.0`
}

function parseType(key: ConfigKey, text: string): Parsed {
  const trimmed = text.trim()
  switch (key.type) {
    case 'boolean':
      return parseBoolean(trimmed)
    case 'int':
      return parseWhole(trimmed, 'INT', INT_MAX)
    case 'short':
      return parseWhole(trimmed, 'SHORT', SHORT_MAX)
    case 'long':
      return parseLong(trimmed)
    case 'double':
      return parseDouble(trimmed)
    case 'list':
      return {
        value: trimmed === '' ? [] : [...new Set(trimmed.split(',').map((item) => item.trim()))],
      }
    case 'password':
      return { value: text }
    case 'string':
    case 'class':
      return { value: trimmed }
  }
}

function parseBoolean(text: string): Parsed {
  const lower = text.toLowerCase()
  if (lower === 'true' || lower === 'false') return { value: lower === 'true' }
  return { fault: 'Expected value to be either true or false' }
}

function parseWhole(text: string, type: string, max: number): Parsed {
  const value = /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN
  if (value >= -max - 1 && value <= max) return { value }
  return { fault: `Not a number of type ${type}` }
}

/** Limits beyond 2^53 are not exact, which does not matter because no real value reaches them. */
function parseLong(text: string): Parsed {
  if (/^[+-]?\d{1,19}$/.test(text)) {
    const value = BigInt.asIntN(64, BigInt(text.replace(/^\+/, '')))
    if (value === BigInt(text.replace(/^\+/, ''))) return { value: Number(value) }
  }
  return { fault: 'Not a number of type LONG' }
}

function parseDouble(text: string): Parsed {
  // `Number` also reads 0x1, which Apache Kafka would refuse if it took over the data directory.
  const value = /^[-+.\de]+$/i.test(text) ? Number(text) : Number.NaN
  return Number.isNaN(value) ? { fault: 'Not a number of type DOUBLE' } : { value }
}
