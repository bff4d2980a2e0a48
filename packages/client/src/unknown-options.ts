// Warns of options that nothing reads. Plain JavaScript has no compiler to catch `{ broker: 3 }`, and refusing it would
// break programs that pass more than is needed.

import { closestName } from '@actorlog/config/did-you-mean'
import type { CallOptions } from './duration.ts'

/** Every name of an options type, so that the compiler keeps the list complete. */
export type OptionNames<T> = Readonly<Record<keyof T, true>>

/** The options that every call takes. */
export const callOptionNames: OptionNames<CallOptions> = { signal: true, timeout: true }

/** What other Kafka clients call our options, in lower case and without separators. */
const foreignNames: ReadonlyMap<string, string> = new Map([
  ['autocommit', 'commit'],
  ['autooffsetreset', 'from'],
  ['batchsize', 'batchBytes'],
  ['configentries', 'config'],
  ['datadir', 'dir'],
  ['enableautocommit', 'commit'],
  ['enableidempotence', 'idempotent'],
  ['frombeginning', 'from'],
  ['maxinflightrequests', 'inFlight'],
  ['numpartitions', 'partitions'],
  ['properties', 'config'],
  ['readuncommitted', 'isolation'],
  ['replicaassignment', 'assignment'],
  ['replicationfactor', 'replicas'],
  ['ssl', 'tls'],
])

/** Each warning is given once; after this many different ones, no more. */
const warningsMax = 1000
const given = new Set<string>()

/** Emits an ActorlogWarning for each name in `options` that is not in `known`. `call` names the function. */
export function warnOfUnknownOptions(
  call: string,
  options: unknown,
  known: Readonly<Record<string, true>>,
): void {
  if (options === undefined || options === null) return
  if (typeof options !== 'object' || Array.isArray(options)) {
    const kind = Array.isArray(options) ? 'an array' : `a ${typeof options}`
    warnOnce(`${call}: the options are ignored: expected an object, received ${kind}`)
    return
  }
  for (const [name, value] of Object.entries(options)) {
    if (Object.hasOwn(known, name) || value === undefined) continue
    const names = Object.keys(known)
    const meant = meantName(name, names)
    const help = meant === undefined ? `known: ${names.join(', ')}` : `did you mean '${meant}'?`
    warnOnce(`${call}: unknown option ${JSON.stringify(name.slice(0, 100))} is ignored; ${help}`)
  }
}

/** The one of `names` that `name` probably stands for: another client's word, a typing error, or with a suffix. */
export function meantName(name: string, names: readonly string[]): string | undefined {
  const plain = name.toLowerCase().replace(/[._-]/g, '')
  const foreign = foreignNames.get(plain)
  if (foreign !== undefined && names.includes(foreign)) return foreign
  const byLowerCase = new Map(names.map((each) => [each.toLowerCase(), each]))
  const lowerCase = [...byLowerCase.keys()]
  const longestPrefix = lowerCase
    .filter((each) => plain.startsWith(each))
    .sort((a, b) => b.length - a.length)[0]
  return byLowerCase.get(closestName(plain, lowerCase) ?? longestPrefix ?? '')
}

function warnOnce(message: string): void {
  if (given.has(message) || given.size >= warningsMax) return
  given.add(message)
  process.emitWarning(message, { type: 'ActorlogWarning', code: 'ACTORLOG_UNKNOWN_OPTION' })
}
