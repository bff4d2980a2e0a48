// The handler and the options of `consumer.run`, with their defaults, validated once.

import { type Duration, durationMs } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import type { AnyTopic } from '../topic.ts'
import { type OptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import type { ConsumedRecord } from './consumer.ts'

/** What a handler gets beside its record. It may be passed on as the options of a call that takes a `signal`. */
export interface HandlerContext {
  /** Aborts when the outcome no longer counts: the partition was lost, or the consumer closed. */
  readonly signal: AbortSignal
  /** The number of this call with this record, counted from 1. */
  readonly attempt: number
}

/** Processes one record. The record is done when the handler returns or its promise resolves. */
export type RecordHandler<K, V> = (record: ConsumedRecord<K, V>, context: HandlerContext) => unknown

/** How often a handler that throws is called again. */
export interface RetryOptions {
  /** Calls per record, the first included. */
  readonly attempts: number
  /** The pause before the second call; it doubles with each further one, up to 30 s. Default 100 ms. */
  readonly backoff?: Duration
}

/** Options of `consumer.run`. */
export interface RunOptions {
  /** The most records being handled at once. Default 1. */
  readonly concurrency?: number
  /** Which records wait for each other: those of a partition, those with the same key in it, or none. */
  readonly orderBy?: 'partition' | 'key' | 'none'
  /** How a handler that throws is tried again. By default each record gets one attempt. */
  readonly retry?: RetryOptions
  /**
   * Receives, byte for byte, records whose last attempt failed or that cannot be decoded; they are then done. Created
   * if it is missing. Left out: `run` rejects with the error, and the record is not done.
   */
  readonly deadLetter?: AnyTopic | string
  /** Aborting starts no more handlers; `run` resolves when those that are running have finished. */
  readonly signal?: AbortSignal
}

/** Validated options of a run. */
export interface RunSettings {
  readonly concurrency: number
  readonly orderBy: NonNullable<RunOptions['orderBy']>
  readonly attempts: number
  readonly backoffMs: number
}

const concurrencyMax = 10_000
const orders: readonly string[] = ['partition', 'key', 'none']
const retryNames: OptionNames<RetryOptions> = { attempts: true, backoff: true }
const optionNames: OptionNames<RunOptions> = {
  concurrency: true,
  orderBy: true,
  retry: true,
  deadLetter: true,
  signal: true,
}

/** Throws INVALID_ARGUMENT for arguments that make no sense. */
export function runSettingsOf(handler: unknown, options: RunOptions): RunSettings {
  if (typeof handler !== 'function') {
    throw invalid('the handler must be a function', 'call run(async (record) => { … }, options)')
  }
  refuseUnknownOptions('run', options, optionNames)
  const { concurrency = 1, orderBy = 'partition', retry = { attempts: 1 } } = options
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > concurrencyMax) {
    throw invalid(`concurrency must be an integer from 1 to ${concurrencyMax}, not ${concurrency}`)
  }
  if (!orders.includes(orderBy)) {
    throw invalid(`orderBy must be 'partition', 'key' or 'none', not '${orderBy}'`)
  }
  const attempts = retry?.attempts
  if (!(attempts >= 1 && (Number.isInteger(attempts) || attempts === Number.POSITIVE_INFINITY))) {
    throw invalid('retry.attempts must be an integer from 1 on', 'pass retry: { attempts: 5 }')
  }
  refuseUnknownOptions('run: retry', retry, retryNames)
  return { concurrency, orderBy, attempts, backoffMs: durationMs(retry.backoff ?? 100) }
}

function invalid(message: string, hint?: string): ActorlogError {
  return new ActorlogError(
    'INVALID_ARGUMENT',
    `run: ${message}`,
    hint === undefined ? {} : { hint },
  )
}
