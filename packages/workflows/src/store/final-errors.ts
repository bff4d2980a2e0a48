// Tells the errors that are final answers from those that leave work undone. Pure.
import { fieldOf, hasField, itemsOf } from '@actorlog/io-node/errors'
import { codeOf, isRefusal, type Thrown, unpackThrown } from '@actorlog/runtime/actors'

/** A field that says whether a stored error is final, where its stored causes would give the other answer. */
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
    if (hasField(it, FINAL_MARK)) return fieldOf(it, FINAL_MARK) === true
    if (isRefusalOrCancellation(it)) return true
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

export function isRefusalOrCancellation(error: unknown): boolean {
  return isRefusal(error) || codeOf(error) === 'ACTOR_CANCELLED'
}

/** Makes `isFinal` give `value` for the stored error, whatever its code and its causes are. */
export function withFinality(stored: Thrown, value: boolean): Thrown {
  if (!('fields' in stored) || isFinal(unpackThrown(stored)) === value) return stored
  const others = stored.fields.filter(([key]) => key !== FINAL_MARK)
  return { ...stored, fields: [...others, [FINAL_MARK, { value }, false]] }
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
