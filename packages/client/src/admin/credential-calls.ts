// Admin calls for SCRAM users and delegation tokens.

import {
  type AlterUserScramCredentialsRequestInput,
  alterUserScramCredentialsApi,
  createDelegationTokenApi,
  describeDelegationTokenApi,
  describeUserScramCredentialsApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '@actorlog/protocol/client'
import { type Duration, durationMs } from '../duration.ts'
import { invalidArgument } from '../errors.ts'
import type { ScramMechanism } from '../security/sasl-options.ts'
import { saltedPassword } from '../security/scram.ts'
import { expectNone } from '../wire/refused.ts'
import type { Calls } from './calls.ts'
import type { DelegationToken, ScramCredential, ScramUser } from './security-admin.ts'

const iterationRange = { min: 4096, usual: 8192, max: 16_384 }

interface WirePrincipal {
  readonly principalType: string
  readonly principalName: string
}

export async function listUsers(calls: Calls): Promise<ScramUser[]> {
  const answer = await calls.any(describeUserScramCredentialsApi, () => ({ users: null }))
  expectNone(answer.errorCode, {}, answer.errorMessage)
  return answer.results
    .map(
      ({ user, credentialInfos }): ScramUser => ({
        user,
        credentials: credentialInfos
          .toSorted((a, b) => a.mechanism - b.mechanism)
          .map(({ mechanism, iterations }) => ({
            mechanism: mechanism === 1 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512',
            iterations,
          })),
      }),
    )
    .sort((a, b) => (a.user < b.user ? -1 : 1))
}

export async function setUserPassword(calls: Calls, credential: ScramCredential): Promise<void> {
  const { user: name, password, iterations = iterationRange.usual } = credential
  const mechanism = mechanismCode(credential.mechanism)
  if (!name || !password) throw invalidArgument('a user needs a name and a password')
  const { min, max } = iterationRange
  if (!(Number.isInteger(iterations) && iterations >= min && iterations <= max)) {
    throw invalidArgument(`iterations must be from ${min} to ${max}, not ${iterations}`)
  }
  const salt = calls.cluster.doors.random.bytes(24)
  const salted = saltedPassword(credential.mechanism, password, salt, iterations)
  const upsertions = [{ name, mechanism, iterations, salt, saltedPassword: salted }]
  await alterUsers(calls, { upsertions, deletions: [] })
}

export async function deleteUserPassword(
  calls: Calls,
  name: string,
  mechanism: ScramMechanism,
): Promise<void> {
  await alterUsers(calls, {
    upsertions: [],
    deletions: [{ name, mechanism: mechanismCode(mechanism) }],
  })
}

async function alterUsers(
  calls: Calls,
  request: AlterUserScramCredentialsRequestInput,
): Promise<void> {
  const answer = await calls.controller(
    alterUserScramCredentialsApi,
    () => request,
    (it) => it.results,
  )
  for (const { errorCode, errorMessage } of answer.results) expectNone(errorCode, {}, errorMessage)
}

function mechanismCode(mechanism: ScramMechanism): number {
  const code = ['SCRAM-SHA-256', 'SCRAM-SHA-512'].indexOf(mechanism) + 1
  if (code > 0) return code
  throw invalidArgument(`mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512, not ${mechanism}`)
}

export async function createDelegationToken(
  calls: Calls,
  {
    renewers = [],
    maxLifetime,
  }: { readonly renewers?: readonly string[]; readonly maxLifetime?: Duration },
): Promise<DelegationToken> {
  const request = {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: renewers.map(wirePrincipal),
    maxLifetimeMs: maxLifetime === undefined ? -1 : Math.ceil(durationMs(maxLifetime)),
  }
  const answer = await calls.controller(
    createDelegationTokenApi,
    () => request,
    (it) => [it],
  )
  expectNone(answer.errorCode, {})
  const { expiryTimestampMs: expiryTimestamp, maxTimestampMs: maxTimestamp } = answer
  return tokenOf({ ...answer, renewers: request.renewers, expiryTimestamp, maxTimestamp })
}

export async function listDelegationTokens(calls: Calls): Promise<DelegationToken[]> {
  const answer = await calls.any(describeDelegationTokenApi, () => ({ owners: null }))
  expectNone(answer.errorCode, {})
  return answer.tokens.map(tokenOf)
}

export async function renewDelegationToken(calls: Calls, hmac: string): Promise<Date> {
  const request = { hmac: Buffer.from(hmac, 'base64'), renewPeriodMs: -1 }
  const answer = await calls.controller(
    renewDelegationTokenApi,
    () => request,
    (it) => [it],
  )
  expectNone(answer.errorCode, {})
  return new Date(answer.expiryTimestampMs)
}

export async function expireDelegationToken(calls: Calls, hmac: string): Promise<void> {
  const request = { hmac: Buffer.from(hmac, 'base64'), expiryTimePeriodMs: -1 }
  const answer = await calls.controller(
    expireDelegationTokenApi,
    () => request,
    (it) => [it],
  )
  expectNone(answer.errorCode, {})
}

function tokenOf(
  wire: WirePrincipal & {
    readonly tokenId: string
    readonly hmac: Uint8Array
    readonly renewers: readonly WirePrincipal[]
    readonly expiryTimestamp: number
    readonly maxTimestamp: number
  },
): DelegationToken {
  const principalOf = (it: WirePrincipal): string => `${it.principalType}:${it.principalName}`
  return {
    id: wire.tokenId,
    hmac: Buffer.from(wire.hmac).toString('base64'),
    owner: principalOf(wire),
    renewers: wire.renewers.map(principalOf),
    expiresAt: new Date(wire.expiryTimestamp),
    maxExpiresAt: new Date(wire.maxTimestamp),
  }
}

function wirePrincipal(principal: string): WirePrincipal {
  const colon = principal.indexOf(':')
  if (colon < 1) throw invalidArgument(`a principal has the form User:name, not '${principal}'`)
  return { principalType: principal.slice(0, colon), principalName: principal.slice(colon + 1) }
}
