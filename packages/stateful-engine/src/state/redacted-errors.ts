// Copies an error that is part of a stored value. Its texts and fields are redacted as those of a thrown error are, and
// a field that cannot be stored is replaced by its description. Pure.
import { withoutCredentials } from '@actorlog/io-node/credentials'
import type { Field } from '@actorlog/io-node/errors'
import { blankError, copiedOrDescribed, defineFields, partsOfError } from '@actorlog/runtime/actors'

/** No user gets one of these, so none of them changes. */
const copies = new WeakSet<Error>()

/** Whether `redactedError` has made it, also as a cause or a field. */
export function isRedacted(error: Error): boolean {
  return copies.has(error)
}

/** The copy holds no cycle. `check` throws for a value that cannot be stored. */
export function redactedError(error: Error, check: (value: unknown) => unknown): Error {
  const checked = (value: unknown): unknown => {
    if (typeof value !== 'string') check(value)
    return value
  }
  const copy = withoutCredentials(error, (each, redacted) => {
    const [[className, name, message], fields] = partsOfError(each)
    const made = defineFields(
      blankError([className, `${redacted('name', name)}`, `${redacted('message', message)}`]),
      fields.map(
        ([key, it, isEnumerable]): Field => [
          key,
          copiedOrDescribed(redacted(key, it), checked),
          isEnumerable,
        ],
      ),
    )
    copies.add(made)
    return made
  })
  // Only a Proxy gives a text, if its traps throw.
  if (typeof copy === 'string') throw new TypeError('it holds an error that cannot be read')
  return Object(copy)
}
