// The records of a kind's inbox. The key is the entity's id, and the value an Invocation, a Probe, a Deadlock or a
// Command, encoded by `state/values.ts`. Trace context is in headers. Pure.
import { latin1 } from '@actorlog/io-node/byte-strings'
import { decodeValue, encodeValue } from '../state/values.ts'
import { type AskLog, isAskLog } from './ask-log.ts'
import type { Lineage } from './lineage.ts'

/** A tell, or with `reply` an ask. */
export interface Invocation {
  readonly message: string
  readonly args: readonly unknown[]
  reply?: string
  idempotencyKey?: string
  /** In an ask from a handler: the entities that wait for the reply, the asker last. */
  chain?: readonly string[]
  /** The asker's attempt, if the key is one that was made for it. */
  attempt?: number
  /** It only fetches the answer of the earlier ask with its key (`ask-numbers.ts`). */
  isGuess?: boolean
  /** Of an ask that its asker knows only by its place: the entity gives a stored answer only for the same arguments. */
  argsHash?: number
  /** From a handler: the time at which it would have been sent, had no process been behind. */
  causedAt?: number
  /** The tell of a processor that it follows from. Read it with `lineageIn`. */
  lineage?: Lineage
  /** It repeats an ask that was first sent at this time, and whose outcome the asker does not have. */
  sentAt?: number
  /** The asks that the handler has made for this message, before it failed for good (`ask-log.ts`). */
  askLog?: AskLog
}

/** Follows the open asks of an entity that has an ask waiting, to find out whether they lead back to that ask. */
export interface Probe {
  readonly probe: EntityPlace & { readonly sequence: number }
  readonly chain: readonly string[]
  readonly visited: readonly string[]
  /** The `reply` of that ask, and of the one that the probe has followed last. */
  readonly waiting?: string | undefined
  readonly followed?: string | undefined
}

/** A probe has found that the waiting message with this sequence can never be handled. */
export interface Deadlock {
  readonly deadlock: number
  readonly cycle: readonly string[]
}

/** A person's decision about the first message of an entity that is held, or waits for its next attempt. */
export interface Command {
  /** 'retry' attempts it now. 'skip' makes it a dead letter, or fails it if it is an ask. */
  readonly command: 'retry' | 'skip'
  /** That of the message. If another one is first by now, nothing happens. */
  readonly sequence: number
  /** With 'retry': the `fingerprint` of the hold, whose differences are accepted. */
  readonly accepts?: number
  /** With the sequence 0, which no message has. */
  readonly acceptance?: Acceptance
}

/** Differences that a person accepts ahead: in this run of a workflow, and in any run of its partition. */
export interface Acceptance {
  readonly ownKeys?: readonly number[]
  readonly laterKeys?: readonly number[]
  /** In place of keys, for a process that has not answered: the differences of the code that has run at this time. */
  readonly ofCodeAt?: number
  /** Limits those to the differences with these ids. */
  readonly ids?: readonly string[] | undefined
}

/** An entity, and where its messages go. */
export interface EntityPlace {
  readonly kind: string
  readonly id: string
  readonly partition: number
}

/** The message that deletes an entity. A release without it holds the entity, as for any handler that it lacks. */
export const DELETION = 'actorlog.delete'

/** Of a reply's key and an idempotency key together, so that the latter fits into a key of the store on disk. */
const NAMES_LENGTH_MAX = 400
const COMMAND_START = '{"deadlock":0,'
const NO_LABELS: readonly string[] = []

/** How chains, errors and events name an entity. */
export function labelOf(kind: string, id: string): string {
  return `${kind}/${id}`
}

/** The value of an inbox record. To releases without commands it is a Deadlock about no message, which they ignore. */
export function encodeCommand(command: Command): string {
  return encodeValue({ deadlock: 0, cycle: [], ...command })
}

/** The skip or retry that a record of the inbox is, if any. No message is decoded for that. */
export function commandIn(value: Uint8Array): Command | undefined {
  if (latin1(value.subarray(0, COMMAND_START.length)) !== COMMAND_START) return undefined
  try {
    const decoded = decodeEnvelope(latin1(value))
    if (!('command' in decoded)) return undefined
    // An acceptance needs its hold, which a new owner has yet to find again.
    return decoded.sequence > 0 && decoded.accepts === undefined ? decoded : undefined
  } catch {
    // It becomes a dead letter in its turn.
    return undefined
  }
}

/** The envelope in a record of the inbox, which anybody may have written; throws if it is none. */
export function decodeEnvelope(encoded: string): Invocation | Probe | Deadlock | Command {
  const envelope =
    decodeValue<Partial<Invocation & Probe & Deadlock & Command> | null | undefined>(encoded) ?? {}
  const { message, args, reply = '', idempotencyKey = '', chain = NO_LABELS } = envelope
  const { attempt = 0, causedAt = 0, probe, visited, deadlock, cycle, command, sequence } = envelope
  const hasTexts = typeof reply === 'string' && typeof idempotencyKey === 'string'
  const { sentAt = 0, askLog, waiting, followed, accepts, acceptance } = envelope
  const hasNumbers =
    Number.isSafeInteger(attempt) && Number.isFinite(causedAt) && Number.isFinite(sentAt)
  const isShort = hasTexts && reply.length + idempotencyKey.length <= NAMES_LENGTH_MAX
  if (isShort && hasNumbers && areLabels(chain) && (askLog === undefined || isAskLog(askLog))) {
    if (typeof message === 'string' && Array.isArray(args)) return { ...envelope, message, args }
    if (isProbeOrigin(probe) && areLabels(visited) && areLabels([waiting ?? '', followed ?? '']))
      return { probe, chain, visited, waiting, followed }
    if (command === 'retry' && isAcceptance(acceptance)) return { command, sequence: 0, acceptance }
    if ((command === 'retry' || command === 'skip') && typeof sequence === 'number')
      return { command, sequence, ...(typeof accepts === 'number' && { accepts }) }
    if (typeof deadlock === 'number' && Number.isSafeInteger(deadlock) && areLabels(cycle))
      return { deadlock, cycle }
  }
  throw new Error('the record is no message of an entity')
}

/** Undefined for what this code cannot read as a message, which may be the very reason of its failure. */
export function invocationIn(encoded: string): Invocation | undefined {
  try {
    const decoded = decodeEnvelope(encoded)
    return 'message' in decoded ? decoded : undefined
  } catch {
    return undefined
  }
}

function areLabels(labels: unknown): labels is readonly string[] {
  if (labels === NO_LABELS) return true
  if (!Array.isArray(labels)) return false
  for (const label of labels) if (typeof label !== 'string') return false
  return true
}

function isAcceptance(acceptance: Acceptance | undefined): acceptance is Acceptance {
  if (typeof acceptance !== 'object' || acceptance === null) return false
  const { ownKeys = [], laterKeys = [], ofCodeAt = 0, ids = [] } = acceptance
  if (!Number.isFinite(ofCodeAt) || !areLabels(ids)) return false
  return [ownKeys, laterKeys].every((keys) => Array.isArray(keys) && keys.every(Number.isInteger))
}

function isProbeOrigin(place: Probe['probe'] | undefined): place is Probe['probe'] {
  const { kind, id, partition, sequence } = place ?? {}
  const hasNames = typeof kind === 'string' && typeof id === 'string'
  return hasNames && Number.isSafeInteger(partition) && Number.isSafeInteger(sequence)
}
