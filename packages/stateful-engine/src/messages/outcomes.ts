// The records of a kind's replies. The key is the call's `reply`, and the value an outcome: 'R' and a result, or 'E'
// and an error. Pure.

import {
  textWithoutCredentials,
  withoutCredentials,
  withoutCredentialsInCauses,
} from '@actorlog/io-node/credentials'
import {
  ActorError,
  codeOf,
  fieldOf,
  isError,
  isRefusal,
  messageOf,
  packThrown,
  type RefusalError,
  type Thrown,
  unpackThrown,
} from '@actorlog/runtime/actors'
import { decodeValue, encodeValue } from '../state/values.ts'
import { type AskLog, isAskLog } from './ask-log.ts'
import { VALUE_BYTES_MAX } from './limits.ts'
import { asMistake, isMistake } from './mistakes.ts'

const ERROR_CHARACTERS_MAX = 1000
const CAUSES_MAX = 4
const SMALL_FIELD_BYTES = 1000
const SMALL_FIELDS_MAX = 100

export function resultOutcome(result: unknown): string {
  return `R${encodeValue(result)}`
}

/** `askLog` has the asks of the handler that has failed, for when its asker makes it run again. */
export function errorOutcome(error: ActorError | RefusalError, askLog?: AskLog): string {
  const outcomeOf = (thrown: Thrown): string =>
    `E${encodeValue({
      ...thrown,
      ...(askLog && { askLog }),
      // A packed error keeps only its first causes, and the deadlock of a long cycle is the last.
      ...(isMistake(error) && { isMistake: true }),
    })}`
  const thrown = storedThrown(error)
  const outcome = outcomeOf(thrown)
  if (outcome.length <= VALUE_BYTES_MAX + 1) return outcome
  if (!(error instanceof ActorError)) return outcomeOf(shortened(thrown))
  return outcomeOf(
    storedThrown(new ActorError(error.code, summaryOf(error), { outcome: 'not-written' })),
  )
}

/** What is stored of a thrown value. A refusal is an answer, so its own message and fields are not redacted. */
export function storedThrown(thrown: unknown): Thrown {
  const isAnswer = isRefusal(thrown) && isError(thrown)
  return packThrown(isAnswer ? withoutCredentialsInCauses(thrown) : withoutCredentials(thrown))
}

/** A stored error for anyone but its asker, since it may be a refusal, or have one as its cause. */
export function redactedError(error: unknown): unknown {
  return unpackThrown(packThrown(withoutCredentials(error)))
}

/** A stored error that is too large keeps its name, the beginning of its message, and its small fields. */
export function shortened(error: Thrown): Thrown {
  if (!('fields' in error)) return packThrown(new Error(summaryOf(unpackThrown(error))))
  const cut = (text: string): string => text.slice(0, ERROR_CHARACTERS_MAX).toWellFormed()
  const isSmall = (part: unknown): boolean => encodeValue(part).length <= SMALL_FIELD_BYTES
  const fields = error.fields.filter(isSmall).slice(0, SMALL_FIELDS_MAX)
  return { name: cut(error.name), message: cut(error.message), stack: undefined, fields }
}

export function askLogIn(failure: string): AskLog | undefined {
  const { askLog } = decodeValue<{ askLog?: unknown }>(failure.slice(1))
  return isAskLog(askLog) ? askLog : undefined
}

export function isFailure(outcome: string): boolean {
  return outcome.startsWith('E')
}

/** The result, or the error. */
export function decodeOutcome(outcome: string): unknown {
  const encoded = outcome.slice(1)
  if (!isFailure(outcome)) return decodeValue(encoded)
  const thrown = decodeValue<Thrown & { readonly isMistake?: true }>(encoded)
  return thrown.isMistake ? asMistake(unpackThrown(thrown)) : unpackThrown(thrown)
}

/** An error as text of a limited length. */
export function summaryOf(error: unknown): string {
  const code = codeOf(error)
  const text = `${code === undefined ? '' : `${code}: `}${messageOf(error)}`
  return textWithoutCredentials(text, ERROR_CHARACTERS_MAX)
}

/** As `summaryOf`, with the causes that say more, since a message such as "fetch failed" does not say why. */
export function summaryWithCauses(error: unknown): string {
  let text = summaryOf(error)
  let link = error
  for (let depth = 0; depth < CAUSES_MAX && isError(link); depth++) {
    link = fieldOf(link, 'cause')
    // Any other value may be a whole request or response.
    if (!isError(link) && typeof link !== 'string') break
    const isNew = !text.includes(summaryOf(messageOf(link) || link))
    if (isNew) text += `, caused by: ${summaryOf(link)}`
  }
  return text.slice(0, ERROR_CHARACTERS_MAX).toWellFormed()
}
