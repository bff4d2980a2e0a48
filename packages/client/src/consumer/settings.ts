// Consumer options with their defaults, validated once.

import { isRegExp } from 'node:util/types'
import { DATE_OR_INSTANT, epochMsOf } from '@actorlog/io-interfaces'
import { durationMs } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { type OptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import { wireBytes, wireMs } from '../wire-number.ts'
import type { AnyConsumerOptions, StartOffset } from './consumer.ts'
import type { FetchOptions } from './fetch-exchange.ts'
import type { Reset } from './partition-flow.ts'

const defaults = {
  commitIntervalMs: 5000,
  discoveryIntervalMs: 5000,
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 3000,
  maxPollIntervalMs: 300_000,
  maxWaitMs: 500,
  minBytes: 1,
  partitionBytes: 1024 * 1024,
  prefetchBytes: 16 * 1024 * 1024,
}

const optionNames: OptionNames<AnyConsumerOptions> = {
  topics: true,
  discoveryInterval: true,
  group: true,
  groupProtocol: true,
  serverAssignor: true,
  groupInstanceId: true,
  partitions: true,
  from: true,
  outOfRange: true,
  groupOffsets: true,
  userData: true,
  commit: true,
  commitInterval: true,
  isolation: true,
  assignors: true,
  sessionTimeout: true,
  heartbeatInterval: true,
  maxPollInterval: true,
  maxWait: true,
  minBytes: true,
  partitionBytes: true,
  prefetchBytes: true,
  batchBytes: true,
  signal: true,
  onAssigned: true,
  onRevoked: true,
}

/** Validated options for the consumer's parts. */
export interface Settings {
  readonly fetch: Omit<FetchOptions, 'maxBytes'>
  readonly prefetchBytes: number
  readonly batchBytes: number
  readonly commitsItself: boolean
  readonly commitIntervalMs: number
  readonly discoveryIntervalMs: number
  /** For named topics; undefined: added partitions are noticed when the client's view is old. */
  readonly partitionCheckMs: number | undefined
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly maxPollIntervalMs: number
  /** Where to start when nothing is committed. */
  readonly from: Reset | number
  readonly outOfRange: Reset
  /** Takes the place of `outOfRange` for a position beyond the end of the log. */
  readonly beyondEnd: Reset
}

/** Validates the options and fills in the defaults. */
export function settingsOf(options: AnyConsumerOptions): Settings {
  refuseUnknownOptions('consumer', options, optionNames)
  if (typeof options !== 'object' || options === null) {
    throw invalid('a consumer needs options', "pass { topics: 'orders' }")
  }
  expectOneOf('commit', options.commit, ['auto', 'manual'])
  expectOneOf('isolation', options.isolation, ['read_committed', 'read_uncommitted'])
  expectOneOf('outOfRange', options.outOfRange, ['reset', 'error'])
  expectOneOf('groupOffsets', options.groupOffsets, ['resume', 'ignore'])
  checkProtocol(options)
  const isGrouped = options.group !== undefined
  // In plain JavaScript no type check catches a missing name.
  if ([options.topics].flat().filter(Boolean).length === 0) {
    throw invalid('a consumer needs at least one topic')
  }
  if (isGrouped && options.partitions !== undefined) {
    throw invalid('partitions cannot be combined with group, which assigns them')
  }
  if (options.partitions !== undefined && [options.topics].flat().some(isRegExp)) {
    throw invalid('partitions cannot be combined with a regular expression')
  }
  if (options.partitions?.length === 0) throw invalid('partitions must not be empty')
  if (options.partitions?.some((partition) => !Number.isInteger(partition) || partition < 0)) {
    throw invalid(`partitions must be integers of at least 0, not ${options.partitions}`)
  }
  const from = options.from ?? (isGrouped ? 'committed' : 'latest')
  const settings = filled(options, from === 'committed' ? 'earliest' : placeOf(from))
  if (isGrouped && settings.heartbeatIntervalMs >= settings.sessionTimeoutMs) {
    throw invalid('heartbeatInterval must be less than sessionTimeout')
  }
  if (!(settings.prefetchBytes > 0)) throw invalid('prefetchBytes must be greater than 0')
  if (settings.discoveryIntervalMs === 0) throw invalid('discoveryInterval must be greater than 0')
  return settings
}

function checkProtocol(options: AnyConsumerOptions): void {
  expectOneOf('groupProtocol', options.groupProtocol, ['classic', 'consumer'])
  if (options.groupProtocol !== 'consumer') {
    if (options.serverAssignor !== undefined)
      throw invalid("serverAssignor needs groupProtocol 'consumer'")
    return
  }
  if (options.group === undefined)
    throw invalid('groupProtocol needs a group', "pass group: 'name'")
  for (const [option, hint] of [
    ['assignors', 'use serverAssignor'],
    ['sessionTimeout', "set the group's consumer.session.timeout.ms"],
    ['heartbeatInterval', "set the group's consumer.heartbeat.interval.ms"],
  ] as const) {
    if (options[option] !== undefined)
      throw invalid(`${option} cannot be combined with groupProtocol 'consumer'`, hint)
  }
}

function filled(options: AnyConsumerOptions, from: Reset | number): Settings {
  return {
    fetch: {
      maxWaitMs: wireMs(options.maxWait ?? defaults.maxWaitMs),
      minBytes: wireBytes('minBytes', options.minBytes ?? defaults.minBytes),
      partitionBytes: wireBytes(
        'partitionBytes',
        options.partitionBytes ?? defaults.partitionBytes,
      ),
      isolation: options.isolation ?? 'read_committed',
    },
    prefetchBytes: options.prefetchBytes ?? defaults.prefetchBytes,
    batchBytes: options.batchBytes ?? Number.POSITIVE_INFINITY,
    commitsItself: options.group !== undefined && options.commit !== 'manual',
    commitIntervalMs: durationMs(options.commitInterval ?? defaults.commitIntervalMs),
    discoveryIntervalMs: durationMs(options.discoveryInterval ?? defaults.discoveryIntervalMs),
    partitionCheckMs:
      options.discoveryInterval === undefined ? undefined : durationMs(options.discoveryInterval),
    sessionTimeoutMs: wireMs(options.sessionTimeout ?? defaults.sessionTimeoutMs),
    heartbeatIntervalMs: durationMs(options.heartbeatInterval ?? defaults.heartbeatIntervalMs),
    maxPollIntervalMs: wireMs(options.maxPollInterval ?? defaults.maxPollIntervalMs),
    from,
    // The default 'latest' is only where to begin: it would skip the records that are still there.
    outOfRange: typeof from === 'number' || options.from === undefined ? 'earliest' : from,
    beyondEnd: typeof from === 'number' ? 'earliest' : from,
  }
}

/** Converts a caller's start position to an offset, or to a way of looking it up. */
export function placeOf(place: Exclude<StartOffset, 'committed'>): Reset | number {
  if (place === 'earliest' || place === 'latest') return place
  const timestamp = epochMsOf(place)
  const isOffset = typeof place === 'bigint' || typeof place === 'number'
  const number = timestamp ?? (isOffset ? Number(place) : Number.NaN)
  if (!(number >= 0 && number <= Number.MAX_SAFE_INTEGER))
    throw invalid(`invalid offset ${place}`, `use 'earliest', 'latest', 5n, ${DATE_OR_INSTANT}`)
  return timestamp === undefined ? number : { timestamp }
}

/** Any other word would be taken for the default, which is the opposite of what was asked for. */
function expectOneOf(option: string, given: unknown, words: readonly string[]): void {
  if (given === undefined || given === null || words.some((word) => word === given)) return
  throw invalid(`${option} must be '${words.join("' or '")}', not ${String(given)}`)
}

function invalid(message: string, hint?: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', message, hint === undefined ? {} : { hint })
}
