// The records of a kind's replies. The key is the call's `reply`, and the value an outcome: 'R' and a result, or 'E'
// and an error. Pure.

import { textWithoutCredentials, withoutCredentials } from '@actorlog/io-node/credentials'
import {
  ActorError,
  codeOf,
  fieldOf,
  isError,
  messageOf,
  packThrown,
  RefusalError,
  type Thrown,
  unpackThrown,
} from '@actorlog/runtime/actors'
import { decodeValue, encodeValue } from '../state/values.ts'
import { type AskLog, isAskLog } from './ask-log.ts'
import { VALUE_BYTES_MAX } from './limits.ts'
import { asMistake, isMistake } from './mistakes.ts'

const ERROR_CHARACTERS_MAX = 1000
const CAUSES_MAX = 4

export function resultOutcome(result: unknown): string {
  return `R${encodeValue(result)}`
}

/** `askLog` has the asks of the handler that has failed, for when its asker makes it run again. */
export function errorOutcome(error: ActorError | RefusalError, askLog?: AskLog): string {
  const encoded = encodeValue({
    ...packThrown(withoutCredentials(error)),
    ...(askLog && { askLog }),
    // A packed error keeps only its first causes, and the deadlock of a long cycle is the last.
    ...(isMistake(error) && { isMistake: true }),
  })
  if (encoded.length <= VALUE_BYTES_MAX) return `E${encoded}`
  const short =
    error instanceof ActorError
      ? new ActorError(error.code, summaryOf(error), { outcome: 'not-written' })
      : new RefusalError(summaryOf(messageOf(error)))
  if (isMistake(error)) asMistake(short)
  return errorOutcome(short, askLog)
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
