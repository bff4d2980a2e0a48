// AlterUserScramCredentials. All changes of one user succeed or fail together.
import { errorCodes } from '@actorlog/protocol'
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '@actorlog/protocol/client'
import type { MetadataImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-record.ts'
import { scramKeys } from '../security/hashes.ts'
import { scramCredentialOf } from '../security/records.ts'
import type { Decision } from './decision.ts'
import { metadataVersionOf } from './features.ts'
import {
  type ItemResult,
  RECORDS_PER_REQUEST_MAX,
  SUCCESS,
  TOO_MANY_RECORDS,
} from './security-results.ts'
import type { View } from './settings.ts'

/** The first metadata.version with credentials (3.5-IV2). */
const MV_SCRAM = 11
const ITERATIONS_MIN = 4096
const ITERATIONS_MAX = 16_384

type Request = AlterUserScramCredentialsRequest
type Change = Request['deletions'][number] | Request['upsertions'][number]

/** Sets and removes credentials. The log gets the derived keys, never the salted password. */
export function alterUserScramCredentials(
  { image }: View,
  { deletions, upsertions }: Request,
): Decision<AlterUserScramCredentialsResponse> {
  const changes: readonly Change[] = [...deletions, ...upsertions]
  const byUser = new Map<string, ItemResult>()
  for (const change of changes) {
    if (changes.length > RECORDS_PER_REQUEST_MAX) byUser.set(change.name, TOO_MANY_RECORDS)
    else if (!byUser.has(change.name)) byUser.set(change.name, resultOf(change, image))
    else if (byUser.get(change.name) === SUCCESS) {
      const errorMessage = 'A user credential cannot be altered twice in the same request'
      byUser.set(change.name, { errorCode: errorCodes.DUPLICATE_RESOURCE, errorMessage })
    }
  }
  const records = changes.filter(({ name }) => byUser.get(name) === SUCCESS).map(recordOf)
  const results = Array.from(byUser, ([user, result]) => ({ user, ...result }))
  return { records, reply: { throttleTimeMs: 0, results } }
}

function resultOf(change: Change, image: MetadataImage): ItemResult {
  const error = (name: keyof typeof errorCodes, errorMessage: string): ItemResult => {
    return { errorCode: errorCodes[name], errorMessage }
  }
  if (metadataVersionOf(image) < MV_SCRAM)
    return error('UNSUPPORTED_VERSION', 'The current metadata.version does not support SCRAM')
  if (change.name === '') return error('UNACCEPTABLE_CREDENTIAL', 'Username must not be empty')
  if (change.mechanism !== 1 && change.mechanism !== 2)
    return error('UNSUPPORTED_SASL_MECHANISM', 'Unknown SCRAM mechanism')
  if (!('iterations' in change)) {
    return scramCredentialOf(image, change.mechanism, change.name) === undefined
      ? error('RESOURCE_NOT_FOUND', 'Attempt to delete a user credential that does not exist')
      : SUCCESS
  }
  if (change.iterations < ITERATIONS_MIN)
    return error('UNACCEPTABLE_CREDENTIAL', 'Too few iterations')
  if (change.iterations > ITERATIONS_MAX)
    return error('UNACCEPTABLE_CREDENTIAL', 'Too many iterations')
  if (change.saltedPassword.length === 0)
    return error('UNACCEPTABLE_CREDENTIAL', 'The salted password must not be empty')
  return SUCCESS
}

function recordOf(change: Change): MetadataRecord {
  const { name, mechanism } = change
  if (!('iterations' in change))
    return { type: 'removeUserScramCredential', body: { name, mechanism } }
  const { salt, iterations, saltedPassword } = change
  const body = { name, mechanism, salt, ...scramKeys(mechanism, saltedPassword), iterations }
  return { type: 'userScramCredential', body }
}
