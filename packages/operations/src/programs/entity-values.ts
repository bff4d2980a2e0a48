// Entities and processors as the command line and the console show them. A state may hold what JSON has no form for.

import { fieldsOf } from '@actorlog/io-node/errors'
import { inspectValue } from '@actorlog/io-node/inspect-values'
import type { RecordHeaders } from '@actorlog/io-node/record-headers'
import { isBareError, kindOf } from '@actorlog/io-node/value-kinds'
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
  return inspectValue(value, {
    depth: null,
    maxArrayLength: null,
    maxStringLength: null,
    ...layout,
  })
}

/**
 * For JSON: a Map becomes its entries, a Set its values, bytes `{ base64 }`, and what JSON would drop its text. An
 * error with a cause or with fields becomes an object.
 */
export function plainOf(value: unknown, parents: readonly object[] = []): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value)
  if (typeof value !== 'object' || value === null) return value
  if (parents.includes(value)) return '[Circular]'
  const inner = (part: unknown): unknown => plainOf(part, [...parents, value])
  const fields = (object: object): object =>
    Object.fromEntries(Object.entries(object).map(([key, each]) => [key, inner(each)]))
  switch (kindOf(value)) {
    case 'date':
      return value
    case 'regexp':
    case 'temporal':
      return String(value)
    case 'boxed':
      return inner(value.valueOf())
    case 'buffer':
      return { base64: Buffer.from(value as ArrayBuffer).toString('base64') }
    case 'view': {
      const { buffer, byteOffset, byteLength } = value as ArrayBufferView
      return { base64: Buffer.from(buffer, byteOffset, byteLength).toString('base64') }
    }
    case 'array':
    case 'map':
    case 'set':
      return [...(value as Iterable<unknown>)].map(inner)
    case 'headers':
      return fields((value as RecordHeaders).toJSON())
    case 'error':
      return isBareError(value as Error) && !('cause' in value)
        ? String(value)
        : fields(shownError(value as Error))
    case 'object':
    case 'instance':
      return fields(value)
  }
}

function shownError(error: Error): object {
  return { name: error.name, message: error.message, ...Object.fromEntries(fieldsOf(error)) }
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
