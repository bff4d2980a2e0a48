// Authenticates a connection with SASL, at its start or again before its session ends (KIP-368).

import { isInstance, messageOf } from '@actorlog/io-node/errors'
import { errorCodes } from '@actorlog/protocol'
import { saslAuthenticateApi, saslHandshakeApi } from '@actorlog/protocol/client'
import { Deadline } from '../deadline.ts'
import type { ClientDoors } from '../doors.ts'
import { ActorlogError } from '../errors.ts'
import type { Connection } from '../wire/connection.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { OAuthSasl, SaslOptions } from './sasl-options.ts'
import { type SaslExchange, scram } from './scram.ts'

interface Authentication {
  readonly doors: ClientDoors
  /** For each request, and for the token function. */
  readonly timeoutMs: number
  /** Ends the wait for the token function. */
  readonly signal: AbortSignal
}

/** Resolves to the lifetime of the session in milliseconds; 0: unlimited. */
export async function authenticate(
  connection: Connection,
  sasl: SaslOptions,
  { doors, timeoutMs, signal }: Authentication,
): Promise<number> {
  const { mechanism } = sasl
  const { host, port } = connection.address
  const { errorCode, mechanisms } = await connection.call(saslHandshakeApi, () => ({ mechanism }), {
    timeoutMs,
  })
  if (errorCode === errorCodes.ILLEGAL_SASL_STATE) {
    const hint = 'connect without a user, or to a SASL listener'
    throw refused(errorCode, { hint }, `${host}:${port} does not use SASL`)
  }
  const offered = `${host}:${port} does not offer ${mechanism}, only ${mechanisms.join(', ')}`
  expectNone(errorCode, { hint: 'choose one of its mechanisms' }, offered)

  let lifetimeMs = 0
  const exchange: SaslExchange = async (message) => {
    const authBytes = Buffer.from(message)
    const answer = await connection.call(saslAuthenticateApi, () => ({ authBytes }), { timeoutMs })
    expectNone(answer.errorCode, {}, answer.errorMessage)
    lifetimeMs = answer.sessionLifetimeMs
    return Buffer.from(answer.authBytes).toString()
  }
  if (sasl.mechanism === 'OAUTHBEARER') {
    await bearer(sasl, exchange, new Deadline(doors, { signal }, timeoutMs))
  } else if (sasl.mechanism === 'PLAIN') await exchange(`\0${sasl.username}\0${sasl.password}`)
  else await scram(sasl.mechanism, sasl, doors.random, exchange)
  return lifetimeMs
}

/** RFC 7628: a broker that refuses a token says why, and fails the exchange once the client has acknowledged that. */
async function bearer(
  { token, extensions = {} }: OAuthSasl,
  exchange: SaslExchange,
  deadline: Deadline,
): Promise<void> {
  const pairs = Object.entries(extensions).map(([key, value]) => `${key}=${value}\x01`)
  const refusal = await exchange(
    `n,,\x01auth=Bearer ${await tokenOf(token, deadline)}\x01${pairs.join('')}\x01`,
  )
  if (refusal === '') return
  await exchange('\x01').catch(() => {
    // Its error repeats the refusal, or says less.
  })
  const hint = 'check that the token has not expired, and its issuer, audience and scope'
  throw refused(
    errorCodes.SASL_AUTHENTICATION_FAILED,
    { hint },
    `the token was refused: ${refusal}`,
  )
}

async function tokenOf(token: OAuthSasl['token'], deadline: Deadline): Promise<string> {
  if (typeof token === 'string') return token
  try {
    return await deadline.callback(token, () =>
      noToken('the token function did not finish within requestTimeout'),
    )
  } catch (cause) {
    if (isInstance(cause, ActorlogError)) throw cause
    throw noToken(messageOf(cause), cause)
  }
}

/** An identity provider that is briefly down must not end a long-running client. */
function noToken(why: string, cause?: unknown): ActorlogError {
  return new ActorlogError('OAUTH_TOKEN_UNAVAILABLE', `no token: ${why}`, {
    retriable: true,
    cause,
  })
}
