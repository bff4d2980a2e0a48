// Entities and processors as the command line and the console show them. A state may hold what JSON has no form for.

import { inspect } from 'node:util'
import type { EntityDescription, PartitionOwner, TimerDescription } from '@actorlog/stateful-system'

/** Whether anything is stored for it. */
export function isKnown({ state, timers, waiting }: EntityDescription): boolean {
  return state !== undefined || timers.length > 0 || waiting > 0
}

/** The number of systems that run its partitions. */
export function ownersOf({
  partitions,
}: {
  readonly partitions: readonly { readonly owner: PartitionOwner }[]
}): number | null {
  if (partitions.some(({ owner }) => owner === null)) return null
  return new Set(partitions.flatMap(({ owner }) => owner?.memberId ?? [])).size
}

/** The whole value, as Node prints it. */
export function valueText(
  value: unknown,
  { isOneLine = false }: { readonly isOneLine?: boolean } = {},
): string {
  const layout = isOneLine ? { compact: true, breakLength: Number.POSITIVE_INFINITY } : {}
  return inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null, ...layout })
}

/** For JSON: a Map becomes its entries, a Set its values, bytes `{ base64 }`, and what JSON would drop its text. */
export function plainOf(value: unknown, parents: readonly object[] = []): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value)
  if (typeof value !== 'object' || value === null || value instanceof Date) return value
  if (parents.includes(value)) return '[Circular]'
  if (value instanceof RegExp || value instanceof Error) return String(value)
  if (value instanceof ArrayBuffer) return { base64: Buffer.from(value).toString('base64') }
  if (ArrayBuffer.isView(value))
    return {
      base64: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64'),
    }
  const path = [...parents, value]
  if (Array.isArray(value) || value instanceof Map || value instanceof Set)
    return [...value].map((each) => plainOf(each, path))
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, plainOf(each, path)]))
}

/** A message with its arguments, cut off after `lengthMax` characters. Without them, its name and its `place`. */
export function callText(
  {
    message,
    args,
    place,
  }: {
    readonly message: string
    readonly args?: readonly unknown[] | undefined
    readonly place?: string | undefined
  },
  lengthMax: number = Number.POSITIVE_INFINITY,
): string {
  if (place !== undefined) return `${message} for ${place}`
  if (args === undefined) return message || '-'
  const text = `${message}(${args.map((it) => valueText(it, { isOneLine: true })).join(', ')})`
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text
}

/** How a timer repeats; undefined if it does not. */
export function scheduleText(timer: Omit<TimerDescription, 'args'>): string | undefined {
  const { intervalMs, cron, timeZone, skipMissed } = timer
  if (intervalMs === undefined && cron === undefined) return undefined
  const ticks = cron === undefined ? `${intervalMs} ms` : `${cron} (${timeZone})`
  return skipMissed ? `${ticks}, skips missed` : ticks
}

export function cutOff(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}… (cut off)` : text
}

/** A time in ms since 1970, in ISO 8601. */
export function timeText(timestamp: number): string {
  // Beyond the year 275,760 there is no text for a date.
  return new Date(timestamp).toJSON() ?? String(timestamp)
}
