// Refuses options that nothing reads. Plain JavaScript has no compiler to catch `{ ssl: true }` or `{ groupId }`.

import { closestName } from '@actorlog/config/did-you-mean'
import { builtInClassOf } from '@actorlog/io-interfaces'
import { isFieldOfHandlerContext } from '@actorlog/io-interfaces/handler-context'
import type { CallOptions } from './duration.ts'
import { ActorlogError } from './errors.ts'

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
  ['durable', 'storage'],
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

/** Throws INVALID_ARGUMENT if `options` has a value under a name that is not in `known`. `call` names the function. */
export function refuseUnknownOptions(
  call: string,
  options: unknown,
  known: Readonly<Record<string, true>>,
): void {
  if (options === undefined || options === null) return
  const other = builtInClassOf(options)
  if (typeof options !== 'object' || other !== undefined) {
    let kind = other === undefined ? `a ${typeof options}` : `an instance of ${other}`
    if (Array.isArray(options)) kind = 'an array'
    const message = `${call}: the options must be an object, not ${kind}`
    throw new ActorlogError('INVALID_ARGUMENT', message, { outcome: 'not-written' })
  }
  const name = unknownName(options, known)
  if (name !== undefined) throw unknownNameError(`${call}: unknown option`, name, known)
}

/** The first name in `given` that has a value and is not in `known`. */
export function unknownName(
  given: object,
  known: Readonly<Record<string, true>>,
): string | undefined {
  return Object.entries(given).find(
    ([name, value]) =>
      value !== undefined && !Object.hasOwn(known, name) && !isFieldOfHandlerContext(given, name),
  )?.[0]
}

/** The message has the name that was meant, since a log often shows no hint. */
export function unknownNameError(
  what: string,
  name: string,
  known: Readonly<Record<string, true>>,
): ActorlogError {
  const names = Object.keys(known)
  const meant = meantName(name, names)
  const hint = meant === undefined ? `known: ${names.join(', ')}` : `did you mean '${meant}'?`
  const message = `${what} ${JSON.stringify(name.slice(0, 100))}; ${hint}`
  return new ActorlogError('INVALID_ARGUMENT', message, { hint, outcome: 'not-written' })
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
