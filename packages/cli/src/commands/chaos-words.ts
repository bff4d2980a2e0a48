// Reads the arguments of `actorlog chaos`: links, shares, rates, targets and parameters.

import { isRoundedInteger } from '@actorlog/bytes'
import type { AnyFaultKind } from '@actorlog/chaos/faults'
import type { FaultSpec } from '@actorlog/fault-injector'
import { usageError } from '../command-error.ts'
import { wholeNumber } from '../globals.ts'

const UNITS: Readonly<Record<string, number>> = { '': 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3 }

export function brokerId(word: string | undefined): number {
  return wholeNumber(word ?? '', 'broker', { min: 0 }) ?? 0
}

/** `1 2`, `1 clients` or `1:clients`. */
export function linkEnds<End>(
  words: readonly string[],
  example: string,
  nodeOf: (word: string) => End,
): readonly [End | 'clients', End | 'clients'] {
  const [a, b, more] = words.flatMap((word) => word.split(':'))
  if (a === undefined || b === undefined || more !== undefined || a === b)
    throw usageError('a link has two different ends, each a broker id or `clients`', example)
  const endOf = (word: string): End | 'clients' => (word === 'clients' ? word : nodeOf(word))
  return [endOf(a), endOf(b)]
}

/** `10%` or `0.1`. */
export function shareOf(word: string): number {
  const [, number, percent] = /^(\d*\.?\d+)(%?)$/.exec(word) ?? []
  const share = Number(number) / (percent === '%' ? 100 : 1)
  if (share <= 1) return share
  throw usageError(`a share is 0% to 100%, or 0 to 1, not '${word}'`)
}

/** `1mb/s`, `64k` or a number of bytes. */
export function bytesPerSecond(word: string): number {
  const [, number, unit = ''] = /^(\d*\.?\d+)([kmg]?)i?b?(?:\/s)?$/.exec(word.toLowerCase()) ?? []
  const rate = Math.round(Number(number) * (UNITS[unit] ?? 1))
  if (rate >= 1) return rate
  throw usageError(`a rate is bytes per second, such as 500kb/s or 1mb/s, not '${word}'`)
}

/** `name=value`, with numbers, percentages and booleans as such. */
export function paramsOf(pairs: readonly string[]): Record<string, string | number | boolean> {
  const entries = pairs.map((pair) => {
    const [, name, value] = /^([^=]+)=(.+)$/.exec(pair) ?? []
    if (name === undefined || value === undefined)
      throw usageError(
        `--param takes name=value, not '${pair}'`,
        'actorlog chaos inject delay 1:2 -p ms=50',
      )
    if (value === 'true' || value === 'false') return [name, value === 'true']
    if (value.endsWith('%')) return [name, shareOf(value)]
    const isNumber = Number.isFinite(Number(value)) && !isRoundedInteger(value)
    return [name, isNumber ? Number(value) : value]
  })
  return Object.fromEntries(entries)
}

/** The target in the form of scenario files; what a word means depends on what the kind acts on. */
export function targetOf(
  aims: AnyFaultKind['aims'] | undefined,
  word: string | undefined,
  { topic, clientId, broker }: Readonly<Record<string, unknown>>,
): FaultSpec['target'] {
  const isJson = word?.startsWith('{') === true
  const forCalls = clientId ?? broker
  const isMisplaced =
    isJson || (aims !== 'calls' && aims !== 'disks')
      ? (topic ?? forCalls)
      : aims === 'disks'
        ? forCalls
        : undefined
  if (aims !== undefined && isMisplaced !== undefined)
    throw usageError(
      '--topic is for faults of requests and disks, --client-id and --broker for those of requests; none goes with JSON',
    )
  if (word !== undefined && isJson) return jsonOf(word)
  if (aims === 'calls' && (word ?? topic ?? forCalls) !== undefined)
    return {
      calls: { api: word ?? 'any', topic, clientId, broker: broker && spoken(String(broker)) },
    }
  if (aims === 'disks') return { disk: spoken(word ?? 'any'), topic }
  if (word === undefined) return undefined
  if (aims !== 'links') return spoken(word)
  const [from = '', to = 'all'] = word.split(/:(.*)/)
  return { links: { from: spoken(from), to: spoken(to) } }
}

function spoken(word: string): string {
  return /^\d+$/.test(word) ? `broker-${word}` : word
}

function jsonOf(word: string): FaultSpec['target'] {
  try {
    return JSON.parse(word)
  } catch (error) {
    throw usageError(`the target is not valid JSON: ${(error as Error).message}`)
  }
}
