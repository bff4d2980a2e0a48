// SASL on the wire, for one connection: which frames belong to authentication, and the bytes that answer them.

import {
  type Identity,
  type SaslAnswer,
  type SaslEnvironment,
  type SaslOptions,
  SaslSession,
} from '@actorlog/access'
import type { KafkaVersion } from '@actorlog/config'
import type { JwtVerdict } from '@actorlog/io-interfaces'
import {
  apiName,
  encodeResponse,
  errorCodes,
  errorResponse,
  type RequestHeader,
  readRequestHeader,
} from '@actorlog/protocol'
import { apiVersionsApi, saslAuthenticateApi, saslHandshakeApi } from '@actorlog/protocol/client'
import { isValidApiVersions } from '../api/18-api-versions.ts'
import { handlersFor } from '../api/index.ts'
import { expectWithinLimits, requestReader } from './request-limits.ts'

/** What the connection must do about a frame that is no ordinary request. */
export type SaslAction =
  | { readonly send: readonly Uint8Array[] }
  /** Send `last`, then close. */
  | { readonly refusal: string; readonly last: readonly Uint8Array[] }
  | {
      readonly token: string
      readonly verified: (verdict: JwtVerdict, timestamp: number) => SaslAction
    }

/** Sees every frame of a connection on a SASL listener before any handler does. */
export class SaslConnection {
  readonly options: SaslOptions
  readonly #session: SaslSession
  readonly #kafkaVersion: KafkaVersion
  /** After a handshake of version 0, messages travel without Kafka's headers. */
  #isBare = false
  /** As in Kafka, ApiVersions succeeds only once before the handshake. */
  #knowsVersions = false

  constructor(options: SaslOptions, environment: SaslEnvironment, kafkaVersion: KafkaVersion) {
    this.#kafkaVersion = kafkaVersion
    this.options = options
    this.#session = new SaslSession(options.mechanisms, environment)
  }

  get identity(): Identity | undefined {
    return this.#session.identity
  }

  get isAuthenticated(): boolean {
    return this.#session.isAuthenticated
  }

  /** Undefined: the frame is a request that may be served. Throws MalformedError. */
  intercept(frame: Uint8Array, timestamp: number): SaslAction | undefined {
    const session = this.#session
    if (this.#isBare && session.isExchanging) {
      return actionOf(session.receive(frame, timestamp), undefined)
    }
    const reader = requestReader(frame, this.#kafkaVersion)
    const header = readRequestHeader(reader)
    const { apiKey, apiVersion } = header
    const is = ({ key }: { readonly key: number }): boolean =>
      apiKey === key &&
      apiVersion >= 0 &&
      apiVersion <= (handlersFor(this.#kafkaVersion)(key)?.versions[1] ?? -1)
    if (is(saslHandshakeApi) && session.takesHandshake) {
      return this.#handshake(header, saslHandshakeApi.request.decode(reader, apiVersion).mechanism)
    }
    if (session.isAuthenticated) {
      if (!session.hasEnded(timestamp)) return undefined
      return { refusal: 'the session has ended, and the client did not re-authenticate', last: [] }
    }
    if (is(saslAuthenticateApi) && session.isExchanging) {
      const { authBytes } = saslAuthenticateApi.request.decode(reader, apiVersion)
      return actionOf(session.receive(authBytes, timestamp), header)
    }
    if (apiKey === apiVersionsApi.key && session.takesHandshake && !this.#knowsVersions) {
      this.#knowsVersions =
        is(apiVersionsApi) &&
        isValidApiVersions(apiVersionsApi.request.decode(reader, apiVersion), apiVersion)
      return undefined
    }
    const refusal = `the client sent ${apiName(apiKey)} before it had logged in with SASL`
    // As in Kafka, only a client that has made its handshake is told why.
    const { api, versions = [0, -1] } =
      (session.isExchanging ? handlersFor(this.#kafkaVersion)(apiKey) : undefined) ?? {}
    if (api === undefined || apiVersion < versions[0] || apiVersion > versions[1])
      return { refusal, last: [] }
    const request = api.request.decode(reader, apiVersion)
    expectWithinLimits(reader, apiKey)
    return { refusal, last: errorResponse(api, header, request, errorCodes.ILLEGAL_SASL_STATE) }
  }

  #handshake(header: RequestHeader, mechanism: string): SaslAction {
    const isEnabled = this.#session.handshake(mechanism)
    this.#isBare = header.apiVersion === 0
    const mechanisms = this.options.mechanisms.map(({ name }) => name)
    const errorCode = isEnabled ? errorCodes.NONE : errorCodes.UNSUPPORTED_SASL_MECHANISM
    const parts = encodeResponse(saslHandshakeApi, header, { errorCode, mechanisms })
    if (isEnabled) return { send: parts }
    const refusal =
      mechanism === 'GSSAPI'
        ? 'Kerberos (GSSAPI) is not supported'
        : `the client's SASL mechanism is not one of ${mechanisms.join(', ')}`
    return { refusal, last: parts }
  }
}

/** Without a `header`, the answer is a bare frame, which cannot express a failure. */
function actionOf(answer: SaslAnswer, header: RequestHeader | undefined): SaslAction {
  if ('token' in answer) {
    const { token, verified } = answer
    return { token, verified: (verdict, at) => actionOf(verified(verdict, at), header) }
  }
  if ('failure' in answer) {
    const response = {
      errorCode: errorCodes.SASL_AUTHENTICATION_FAILED,
      errorMessage: answer.failure,
      authBytes: new Uint8Array(0),
    }
    const last = header === undefined ? [] : encodeResponse(saslAuthenticateApi, header, response)
    return { refusal: answer.failure, last }
  }
  const authBytes = new TextEncoder().encode(answer.reply)
  if (header === undefined) {
    const frame = new Uint8Array(4 + authBytes.length)
    new DataView(frame.buffer).setInt32(0, authBytes.length)
    frame.set(authBytes, 4)
    return { send: [frame] }
  }
  const response = {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    authBytes,
    sessionLifetimeMs: answer.lifetimeMs,
  }
  return { send: encodeResponse(saslAuthenticateApi, header, response) }
}
