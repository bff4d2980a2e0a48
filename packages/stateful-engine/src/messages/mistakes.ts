// The errors that no outage causes, and no waiting cures.
import { codeOf, fieldOf, isError } from '@actorlog/runtime/actors'

const CODES: readonly unknown[] = [
  'ACTOR_DEADLOCK',
  'ACTOR_NOT_ENCODABLE',
  'ACTOR_INVALID_ARGUMENT',
  'ACTOR_INVALID_STATE',
  'ACTOR_FATAL_CALL',
]
const CAUSES_MAX = 64

const marked = new WeakSet<Error>()

/** For an error whose code does not tell, such as that of a codec, which may have any code or none. */
export function asMistake(error: unknown): unknown {
  if (isError(error)) marked.add(error)
  return error
}

/** Also for an error that has a mistake among its causes. */
export function isMistake(error: unknown, depth = 0): boolean {
  if (CODES.includes(codeOf(error))) return true
  if (!isError(error) || depth === CAUSES_MAX) return false
  return marked.has(error) || isMistake(fieldOf(error, 'cause'), depth + 1)
}
