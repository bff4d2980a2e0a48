// Tells the errors that are final answers from those that leave work undone. Pure.
import { fieldOf, hasField, itemsOf } from '@actorlog/io-node/errors'
import { codeOf, isRefusal, type Thrown, unpackThrown } from '@actorlog/runtime/actors'

/** A field of a stored error that was final by a cause for which the stored copy has no room. */
const FINAL_MARK = 'isActorFinal'
/** A getter could make new causes without end. */
const CAUSES_MAX = 100_000

/**
 * Whether the error is a refusal or a cancellation, or has one as its `cause` at any depth. An error that stands for
 * several is final only if they all are: a refusal must not hide the outage beside it.
 */
export function isFinal(error: unknown): boolean {
  const innermostFirst = causesOf(error).reverse()
  const final = new Set<unknown>()
  const follows = (it: unknown): boolean => {
    if (isRefusal(it) || codeOf(it) === 'ACTOR_CANCELLED' || hasField(it, FINAL_MARK)) return true
    const members = membersOf(it)
    const areMembersFinal = members.length > 0 && members.every((member) => final.has(member))
    return areMembersFinal || final.has(fieldOf(it, 'cause'))
  }
  // An error that is reached in two ways may come before its own cause.
  for (let known = -1; known < final.size;) {
    known = final.size
    for (const it of innermostFirst) if (follows(it)) final.add(it)
  }
  return final.has(error)
}

/** `stored` is the copy of `original`, which may lack deep causes and large fields. */
export function keptFinal(stored: Thrown, original: unknown): Thrown {
  if (!('fields' in stored) || !isFinal(original) || isFinal(unpackThrown(stored))) return stored
  return { ...stored, fields: [...stored.fields, [FINAL_MARK, { value: true }, false]] }
}

/** The errors, with their causes and members. A refusal ends the search. */
export function causesOf(...errors: unknown[]): unknown[] {
  const all = new Set(errors)
  for (const error of all) {
    if (isRefusal(error) || all.size > CAUSES_MAX) continue
    const cause = fieldOf(error, 'cause')
    if (cause !== undefined) all.add(cause)
    for (const member of membersOf(error)) all.add(member)
  }
  return [...all]
}

/** Those of an `AggregateError`, a `SuppressedError` or an array. A stored copy has the fields, if not the class. */
function membersOf(error: unknown): unknown[] {
  if (hasField(error, 'suppressed') && hasField(error, 'error'))
    return [fieldOf(error, 'error'), fieldOf(error, 'suppressed')]
  return itemsOf(fieldOf(error, 'errors') ?? error) ?? []
}
