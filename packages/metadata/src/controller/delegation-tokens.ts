// Creates, renews and expires delegation tokens. The decisions depend on who asks, so the requests arrive in an
// Envelope, which names the principal.
import { Reader, uuidFromBytes } from '@actorlog/bytes'
import { encodeMessage, errorCodes, readRequestHeader } from '@actorlog/protocol'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponseInput,
  EnvelopeRequest,
  EnvelopeResponse,
  RenewDelegationTokenResponse,
} from '@actorlog/protocol/client'
import {
  createDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '@actorlog/protocol/client'
import type { DelegationTokenRecord } from '@actorlog/protocol/metadata'
import type { MetadataRecord } from '../metadata-record.ts'
import { isSameSecret, tokenHmac } from '../security/hashes.ts'
import { delegationTokensOf, hasExpired } from '../security/records.ts'
import type { Decision } from './decision.ts'
import { metadataVersionOf } from './features.ts'
import type { View } from './settings.ts'

/** The first metadata.version with tokens (3.6-IV2). */
const MV_TOKENS = 14
/** Any authenticated user may create tokens, and every broker keeps them all. */
const TOKENS_MAX = 10_000

/** Who asks, and when. */
interface Asker {
  readonly principal: string
  readonly timestamp: number
  readonly secretKey: string
}

/** The two parts of `User:alice`. */
export function principalParts(principal: string): {
  readonly principalType: string
  readonly principalName: string
} {
  const colon = principal.indexOf(':')
  return { principalType: principal.slice(0, colon), principalName: principal.slice(colon + 1) }
}

/** Decides the token request in an envelope, at the wall-clock time `timestamp`. */
export function decideEnvelope(
  view: View,
  { requestData, requestPrincipal }: EnvelopeRequest,
  timestamp: number,
): Decision<EnvelopeResponse> {
  const secretKey = view.settings.text('delegation.token.secret.key') ?? ''
  if (secretKey === '') return refused(errorCodes.DELEGATION_TOKEN_AUTH_DISABLED)
  if (metadataVersionOf(view.image) < MV_TOKENS) return refused(errorCodes.UNSUPPORTED_VERSION)
  const principal = new TextDecoder().decode(requestPrincipal ?? undefined)
  const asker = { principal, timestamp, secretKey }
  const reader = new Reader(requestData)
  const { apiKey, apiVersion } = readRequestHeader(reader)
  if (apiKey === createDelegationTokenApi.key) {
    const { request, response } = createDelegationTokenApi
    const decided = create(view, request.decode(reader, apiVersion), asker)
    if (typeof decided === 'number') return refused(decided)
    return enveloped(decided.records, encodeMessage(response, decided.reply, apiVersion))
  }
  let decided: Decision<RenewDelegationTokenResponse> | number = errorCodes.INVALID_REQUEST
  if (apiKey === renewDelegationTokenApi.key) {
    const { hmac, renewPeriodMs } = renewDelegationTokenApi.request.decode(reader, apiVersion)
    const usualMs = view.settings.number('delegation.token.expiry.time.ms')
    const periodMs = renewPeriodMs > 0 ? Math.min(renewPeriodMs, usualMs) : usualMs
    decided = setExpiry(view, hmac, periodMs, asker)
  } else if (apiKey === expireDelegationTokenApi.key) {
    const { hmac, expiryTimePeriodMs } = expireDelegationTokenApi.request.decode(reader, apiVersion)
    decided = setExpiry(view, hmac, expiryTimePeriodMs, asker)
  }
  if (typeof decided === 'number') return refused(decided)
  // Renew and Expire have the same response.
  const { response } = renewDelegationTokenApi
  return enveloped(decided.records, encodeMessage(response, decided.reply, apiVersion))
}

/** Expired tokens are removed here, so their number is bounded without a timer. */
function create(
  { image, settings, draw }: View,
  request: CreateDelegationTokenRequest,
  { principal: requester, timestamp, secretKey }: Asker,
): Decision<CreateDelegationTokenResponseInput> | number {
  const tokens = delegationTokensOf(image)
  const expired = tokens.filter((token) => hasExpired(token, timestamp))
  if (tokens.length - expired.length >= TOKENS_MAX) return errorCodes.POLICY_VIOLATION
  const { ownerPrincipalType, ownerPrincipalName, maxLifetimeMs } = request
  const owner = ownerPrincipalName ? `${ownerPrincipalType}:${ownerPrincipalName}` : requester
  const longestMs = settings.number('delegation.token.max.lifetime.ms')
  const lifetimeMs = maxLifetimeMs > 0 ? Math.min(maxLifetimeMs, longestMs) : longestMs
  const maxTimestamp = Math.min(timestamp + lifetimeMs, Number.MAX_SAFE_INTEGER)
  const usualMs = settings.number('delegation.token.expiry.time.ms')
  const body: DelegationTokenRecord = {
    owner,
    requester,
    renewers: request.renewers.map((it) => `${it.principalType}:${it.principalName}`),
    issueTimestamp: timestamp,
    maxTimestamp,
    expirationTimestamp: Math.min(maxTimestamp, timestamp + usualMs),
    tokenId: newTokenId(draw.bytes(16), timestamp),
  }
  const reply = {
    errorCode: errorCodes.NONE,
    ...principalParts(owner),
    tokenRequesterPrincipalType: principalParts(requester).principalType,
    tokenRequesterPrincipalName: principalParts(requester).principalName,
    issueTimestampMs: timestamp,
    expiryTimestampMs: body.expirationTimestamp,
    maxTimestampMs: maxTimestamp,
    tokenId: body.tokenId,
    hmac: tokenHmac(secretKey, body.tokenId),
    throttleTimeMs: 0,
  }
  return { records: [...expired.map(removal), { type: 'delegationToken', body }], reply }
}

/** A negative period removes the token. */
function setExpiry(
  { image }: View,
  hmac: Uint8Array,
  periodMs: number,
  { principal, timestamp, secretKey }: Asker,
): Decision<RenewDelegationTokenResponse> | number {
  const token = delegationTokensOf(image).find(({ tokenId }) =>
    isSameSecret(tokenHmac(secretKey, tokenId), hmac),
  )
  if (token === undefined) return errorCodes.DELEGATION_TOKEN_NOT_FOUND
  if (token.owner !== principal && !token.renewers.includes(principal))
    return errorCodes.DELEGATION_TOKEN_OWNER_MISMATCH
  const reply = { errorCode: errorCodes.NONE, expiryTimestampMs: timestamp, throttleTimeMs: 0 }
  if (periodMs < 0) return { records: [removal(token)], reply }
  if (hasExpired(token, timestamp)) return errorCodes.DELEGATION_TOKEN_EXPIRED
  const expirationTimestamp = Math.min(token.maxTimestamp, timestamp + periodMs)
  return {
    records: [{ type: 'delegationToken', body: { ...token, expirationTimestamp } }],
    reply: { ...reply, expiryTimestampMs: expirationTimestamp },
  }
}

function removal({ tokenId }: DelegationTokenRecord): MetadataRecord {
  return { type: 'removeDelegationToken', body: { tokenId } }
}

function enveloped(
  records: readonly MetadataRecord[],
  responseData: Uint8Array,
): Decision<EnvelopeResponse> {
  return { records, reply: { responseData, errorCode: errorCodes.NONE } }
}

function refused(errorCode: number): Decision<EnvelopeResponse> {
  return { records: [], reply: { responseData: null, errorCode } }
}

/** With the time in it, a cluster that is restarted with the same seed does not issue a removed token again. */
function newTokenId(random: Uint8Array, timestamp: number): string {
  new DataView(random.buffer, random.byteOffset).setFloat64(8, timestamp)
  return uuidFromBytes(random)
}
