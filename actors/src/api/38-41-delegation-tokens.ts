// CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken, decided by the controller, and
// DescribeDelegationToken, from this broker's image. Version notes: v3 of Create and Describe a token for another owner
// (KIP-373).
import { ANONYMOUS, grantingSpellings } from '@actorlog/access'
import {
  delegationTokenOf,
  delegationTokensOf,
  principalParts,
  tokenHmac,
} from '@actorlog/metadata'
import { type Api, decodeMessage, encodeRequest, errorCodes } from '@actorlog/protocol'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponseInput,
  RenewDelegationTokenResponse,
} from '@actorlog/protocol/client'
import {
  createDelegationTokenApi,
  describeDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, type Caller, handler, mapAnswer, type Outcome } from './api.ts'
import { askController } from './controller-ask.ts'

/** The first version that names who requested a token; in earlier ones those fields must be empty. */
const REQUESTER_FROM = 3
const NO_BYTES = new Uint8Array(0)
/** The length in front of a frame, which an envelope leaves out. */
const LENGTH_BYTES = 4

export const createDelegationTokenHandler: ApiHandler = handler({
  api: createDelegationTokenApi,
  scatter(request, view, caller) {
    const failed = (errorCode: number) => tokenNotCreated(request, caller, errorCode)
    const hasOtherOwner = request.ownerPrincipalName && request.ownerPrincipalType !== 'User'
    if (hasOtherOwner || request.renewers.some(({ principalType }) => principalType !== 'User'))
      return { answer: failed(tokenRefusal(caller) || errorCodes.INVALID_PRINCIPAL_TYPE) }
    const outcome = askInEnvelope(createDelegationTokenApi, request, view, caller, failed)
    return mapAnswer(outcome, (answer) => ({
      answer: answer && { ...answer, ...requesterFields(caller.principal, caller) },
    }))
  },
})

export const renewDelegationTokenHandler: ApiHandler = handler({
  api: renewDelegationTokenApi,
  scatter: (request, view, caller) =>
    inEitherSpelling(caller, (who) =>
      askInEnvelope(renewDelegationTokenApi, request, view, who, unchanged),
    ),
})

export const expireDelegationTokenHandler: ApiHandler = handler({
  api: expireDelegationTokenApi,
  scatter: (request, view, caller) =>
    inEitherSpelling(caller, (who) =>
      askInEnvelope(expireDelegationTokenApi, request, view, who, unchanged),
    ),
})

export const describeDelegationTokenHandler: ApiHandler = handler({
  api: describeDelegationTokenApi,
  scatter({ owners }, { image, settings, timestamp }, caller) {
    const secretKey = settings.text('delegation.token.secret.key') ?? ''
    const errorCode =
      tokenRefusal(caller) ||
      (secretKey === '' ? errorCodes.DELEGATION_TOKEN_AUTH_DISABLED : errorCodes.NONE)
    if (errorCode !== errorCodes.NONE)
      return { answer: { errorCode, tokens: [], throttleTimeMs: 0 } }
    const wanted = owners && new Set(owners.map((it) => `${it.principalType}:${it.principalName}`))
    const tokens = delegationTokensOf(image)
      .filter(({ tokenId }) => delegationTokenOf(image, tokenId, timestamp) !== undefined)
      .filter((it) =>
        [it.owner, it.requester, ...it.renewers].some((who) => wanted?.has(who) ?? true),
      )
      .map((token) => ({
        ...principalParts(token.owner),
        ...requesterFields(token.requester, caller),
        issueTimestamp: token.issueTimestamp,
        expiryTimestamp: token.expirationTimestamp,
        maxTimestamp: token.maxTimestamp,
        tokenId: token.tokenId,
        hmac: tokenHmac(secretKey, token.tokenId),
        renewers: token.renewers.map(principalParts),
      }))
    return { answer: { errorCode, tokens, throttleTimeMs: 0 } }
  },
})

/** Tokens are for clients that have authenticated, and not with a token; NONE for those. */
export function tokenRefusal({ principal, isTokenAuthenticated }: Caller): number {
  return isTokenAuthenticated || principal === ANONYMOUS
    ? errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
    : errorCodes.NONE
}

/** The error response of CreateDelegationToken. */
export function tokenNotCreated(
  { ownerPrincipalType, ownerPrincipalName }: CreateDelegationTokenRequest,
  caller: Caller,
  errorCode: number,
): CreateDelegationTokenResponseInput {
  const { principal } = caller
  return {
    errorCode,
    ...principalParts(
      ownerPrincipalName ? `${ownerPrincipalType}:${ownerPrincipalName}` : principal,
    ),
    ...requesterFields(principal, caller),
    issueTimestampMs: -1,
    expiryTimestampMs: -1,
    maxTimestampMs: -1,
    tokenId: '',
    hmac: NO_BYTES,
    throttleTimeMs: 0,
  }
}

function requesterFields(
  principal: string,
  { apiVersion }: Caller,
): { readonly tokenRequesterPrincipalType: string; readonly tokenRequesterPrincipalName: string } {
  const { principalType, principalName } = principalParts(
    apiVersion >= REQUESTER_FROM ? principal : ':',
  )
  return { tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName }
}

function unchanged(errorCode: number): RenewDelegationTokenResponse {
  return { errorCode, expiryTimestampMs: -1, throttleTimeMs: 0 }
}

/** A token from before 0.2.0 has its owner and renewers in the earlier spelling. */
function inEitherSpelling(
  caller: Caller,
  ask: (caller: Caller) => Outcome<RenewDelegationTokenResponse>,
): Outcome<RenewDelegationTokenResponse> {
  const [, earlier] = grantingSpellings(caller.principal, caller.earlier)
  if (earlier === undefined) return ask(caller)
  return mapAnswer(ask(caller), (answer) =>
    answer?.errorCode === errorCodes.DELEGATION_TOKEN_OWNER_MISMATCH
      ? ask({ ...caller, principal: earlier })
      : { answer },
  )
}

/** The controller must know who asks, and the requests themselves do not say. */
function askInEnvelope<Q, QI, R extends RI, RI>(
  api: Api<Q, QI, R, RI>,
  request: QI,
  view: BrokerView,
  caller: Caller,
  failed: (errorCode: number) => RI,
): Outcome<RI> {
  if (tokenRefusal(caller) !== errorCodes.NONE) return { answer: failed(tokenRefusal(caller)) }
  const apiVersion = api.latestStable
  const frame = Buffer.concat(
    encodeRequest(api, { apiVersion, correlationId: 0, clientId: null }, request),
  )
  return askController(view, {
    api: 'envelope',
    body: {
      requestData: new Uint8Array(frame.subarray(LENGTH_BYTES)),
      requestPrincipal: new TextEncoder().encode(caller.principal),
      clientHostAddress: NO_BYTES,
    },
    decided: ({ errorCode, responseData }): RI =>
      responseData === null
        ? failed(errorCode)
        : decodeMessage(api.response, responseData, apiVersion),
    undecided: ({ errorCode }) => failed(errorCode),
  })
}
