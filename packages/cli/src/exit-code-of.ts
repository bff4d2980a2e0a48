// Which exit code an error leads to.

import { ActorlogError } from '@actorlog/client'
import { ExplainedError } from '@actorlog/user-io'
import { CommandError } from './command-error.ts'
import { exitCodes } from './exit-codes.ts'

const notFound = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'GROUP_ID_NOT_FOUND',
  'TRANSACTIONAL_ID_NOT_FOUND',
  'BROKER_NOT_AVAILABLE',
  'UNKNOWN_BROKER',
  'SUBJECT_NOT_FOUND',
  'VERSION_NOT_FOUND',
  'SCHEMA_NOT_FOUND',
  'RECORD_NOT_FOUND',
  'UNKNOWN_ENTITY',
  'UNKNOWN_ENTITY_KIND',
  'UNKNOWN_PROCESSOR',
  'UNKNOWN_PROCESSOR_KEY',
])
const usage = new Set(['INVALID_ARGUMENT', 'USAGE', 'UNPROTECTED_DATA'])
const unreachable = new Set([
  'BROKER_UNREACHABLE',
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
  'TIMED_OUT',
  'DELIVERY_TIMED_OUT',
  'SCHEMA_REGISTRY_UNREACHABLE',
])

/** The exit code for any thrown value. */
export function exitCodeOf(error: unknown): number {
  if (error instanceof CommandError) return error.exitCode
  if (!(error instanceof ActorlogError || error instanceof ExplainedError))
    return exitCodes.clusterError
  if (notFound.has(error.code)) return exitCodes.notFound
  if (unreachable.has(error.code)) return exitCodes.unreachable
  if (usage.has(error.code)) return exitCodes.usage
  if (error.code === 'PORT_TAKEN' || error.code === 'CANNOT_LISTEN') return exitCodes.taken
  if (/AUTHORIZATION_FAILED$|SASL_|^TLS_|_UNAUTHORIZED$|_FORBIDDEN$/.test(error.code))
    return exitCodes.accessDenied
  return exitCodes.clusterError
}
