// Formats values as JSON. Offsets are numbers if a double represents them exactly, otherwise strings.

import { printableJson } from './printable.ts'

/** One line of JSON. */
export function jsonLine(value: unknown): string {
  return `${printableJson(JSON.stringify(value, exact))}\n`
}

/** Indented JSON, for people. */
export function prettyJson(value: unknown): string {
  return `${printableJson(JSON.stringify(value, exact, 2))}\n`
}

function exact(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? jsonInteger(value) : value
}

/** A bigint as JSON can hold it. */
export function jsonInteger(value: bigint): number | string {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : String(value)
}
