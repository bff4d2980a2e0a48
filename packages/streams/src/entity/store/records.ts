// The records of entities. Values are encoded by `values.ts`, and trace context is in headers. Pure.
//
//   inbox       key: the entity's id        value: an Invocation, a Probe, a Deadlock or a Command
//   replies     key: the call's `reply`     value: an outcome, 'R' and a result or 'E' and an error
//   changelog   s:<id>                      its state
//               m:<sequence>                a Parked message, which was taken from the inbox and is not done
//               q:<id>NUL<sequence>         such a message that is spilled: the mailboxes had no room for it
//               w:<sequence><0>             the key of the first of these, for an entity that is not busy
//               h:<id>                      a Hold: the entity's messages are all spilled, and wait for other code
//               u:<until><sequence>         the key of a hold that ends
//               e:<id>NUL<due><sequence>    marks a timer's message that goes ahead of those with later times
//               n:<id>NUL<name>             a StoredTimer
//               t:<due><serial>             the key of a timer that has not fired
//               k:<id>NUL<key>              what an idempotency key was used for, and the outcome
//               x:<expiry><sequence>        the key of that entry
//
// Numbers in keys have 14 hexadecimal digits, so that they sort.
import {
  ActorError,
  codeOf,
  messageOf,
  packThrown,
  type Thrown,
  unpackThrown,
} from '@actorlog/runtime/actors'
import type { TraceHeaders } from '../../cluster/tracing.ts'
import type { MadeAsk } from '../../messages/ask-numbers.ts'
import { VALUE_BYTES_MAX } from '../../messages/limits.ts'
import { textIn, utf8Of } from '../../state/byte-strings.ts'
import { decodeValue, encodeValue } from '../../state/values.ts'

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
  /** From a handler: the time at which it would have been sent, had no process been behind. */
  causedAt?: number
}

/** A timer that is due. Only in a parked message. */
export interface Firing {
  readonly timer: string
  readonly serial: number
}

/** Follows the open asks of an entity that has an ask waiting, to find out whether they lead back to its `chain`. */
export interface Probe {
  readonly probe: EntityPlace & { readonly sequence: number }
  readonly chain: readonly string[]
  readonly visited: readonly string[]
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
}

/** Why an entity waits for other code. */
export interface Hold {
  readonly id: string
  /** This code lacks the handler, cannot use the state's version, or cannot decode the message or the state. */
  readonly reason: 'handler' | 'version' | 'encoding'
  /** Of its first message. The name is empty if that cannot be decoded. */
  readonly sequence: number
  readonly message: string
  readonly error: string
  /** In ms since 1970. At `until` the message is given up; null if it never is. */
  readonly since: number
  readonly until: number | null
}

/** An entity, and where its messages go. */
export interface EntityPlace {
  readonly kind: string
  readonly id: string
  readonly partition: number
}

/** What is stored with the envelope of a message that is not done. */
export interface Parked {
  readonly id: string
  readonly attempts: number
  readonly trace: TraceHeaders | null
  readonly asks?: MadeAsk[] | undefined
  /** These are explained in `mail.ts`. */
  readonly error?: string | undefined
  readonly time?: number | undefined
  readonly causedAt?: number | undefined
  readonly isRead?: boolean | undefined
  readonly heldSince?: number | undefined
  readonly isSkipped?: boolean | undefined
}

/** A timer, from when it is set until its message is done. */
export interface StoredTimer {
  readonly message: string
  readonly args: readonly unknown[]
  readonly dueAt: number
  readonly intervalMs: number | null
  readonly delayMs?: number
  /** A late handler has set it and told others, whose answers it waits for until then (`timer-grace.ts`). */
  readonly notBefore?: number
  /** Tells it from earlier timers of its name. */
  readonly serial: number
  readonly trace: TraceHeaders | null
}

/** What `crash-guard.ts` has found out. */
export interface Crashes {
  /** The system that has stored it. */
  readonly system: string
  /** Those in a row that are not known to have gone well. */
  readonly starts: number
  readonly suspects: readonly [sequence: number, crashes: number, isRunning: boolean][]
}

/** The figures of a partition. The last three count since the kind began. */
export interface EntityFigures {
  /** Those with a stored state. */
  readonly entities: number
  readonly timers: number
  /** Messages that were taken from the inbox and are not done: running, behind a slow handler, or to be retried. */
  readonly waiting: number
  readonly handled: number
  /** Attempts whose handler threw. */
  readonly failed: number
  readonly deadLetters: number
}

/** What entities add to the engine's progress. */
export interface EntityProgress extends EntityFigures {
  readonly nextTimerAt: number | null
  /** The entities that wait for other code. */
  readonly held?: number
  /** When the first pause between attempts ends, or the first hold. */
  readonly nextRetryAt: number | null
  /** Set if a message that has failed waits for its next attempt, or is in it. */
  readonly isRetrying?: true | undefined
  /** Messages wait, and none of them can be handled before then. */
  readonly isPaused: boolean
  /** That of the message or timer that was taken last. */
  readonly time: number
  /** Set if the inbox's last record had the timestamp of its sender. */
  readonly hasSenderTimes?: true | undefined
  readonly crashes?: Crashes | undefined
  /** Of the waiting messages. */
  readonly spilled: number
  readonly spilledBytes: number
  /** The last number that was given to a message or a timer. */
  readonly sequence: number
  /** Random. With a sequence, it identifies a message among those of all partitions, kinds and copies of a cluster. */
  readonly origin: string
  /** The highest that a state was stored with. The first release with entities refuses the partition by it. */
  readonly version: number
}

export const PARKED = 'm:'
export const SPILLED_ENTITY = 'w:'
export const HELD = 'h:'
export const HOLD_END = 'u:'
export const OVERDUE = 'e:'
export const DUE = 't:'
export const EXPIRY = 'x:'

const DIGITS = 14
/** Of a reply's key and an idempotency key together, so that the latter fits into a key of the store on disk. */
const NAMES_LENGTH_MAX = 400
const NO_LABELS: readonly string[] = []
const ERROR_CHARACTERS_MAX = 1000

export function stateKey(id: string): string {
  return `s:${utf8Of(id)}`
}

export function holdKey(id: string): string {
  return HELD + utf8Of(id)
}

export function timerKey(id: string, name: string): string {
  return `n:${utf8Of(id)}\0${utf8Of(name)}`
}

export function spilledPrefix(id: string): string {
  return `q:${utf8Of(id)}\0`
}

export function overduePrefix(id: string): string {
  return `${OVERDUE}${utf8Of(id)}\0`
}

/** The id in the key of a timer or of an idempotency key, and the name behind it. */
export function namesIn(key: string): [id: string, name: string] {
  const text = textIn(key.slice(2))
  const at = text.indexOf('\0')
  return [text.slice(0, at), text.slice(at + 1)]
}

export function idempotencyKeyOf(id: string, key: string): string {
  return `k:${utf8Of(id)}\0${utf8Of(key)}`
}

/** A key that sorts by the numbers. */
export function numberedKey(prefix: string, ...numbers: number[]): string {
  return prefix + numbers.map((each) => each.toString(16).padStart(DIGITS, '0')).join('')
}

/** The first number of such a key. */
export function numberIn(key: string, prefix: string): number {
  return Number.parseInt(key.slice(prefix.length, prefix.length + DIGITS), 16)
}

/** Both numbers of such a key. */
export function numbersIn(key: string, prefix: string): [first: number, second: number] {
  return [numberIn(key, prefix), Number.parseInt(key.slice(prefix.length + DIGITS), 16)]
}

/** How chains, errors and events name an entity. */
export function labelOf(kind: string, id: string): string {
  return `${kind}/${id}`
}

/** A line of JSON, and the envelope as it came. */
export function encodeParked(parked: Parked, envelope: string): string {
  return `${utf8Of(JSON.stringify(parked))}\n${envelope}`
}

export function decodeParked(value: string): [parked: Parked, envelope: string] {
  const at = value.indexOf('\n')
  return [decodeValue<Parked>(value.slice(0, at)), value.slice(at + 1)]
}

/** The value of an inbox record. To releases without commands it is a Deadlock about no message, which they ignore. */
export function encodeCommand({ command, sequence }: Command): string {
  return encodeValue({ deadlock: 0, cycle: [], command, sequence })
}

/** The envelope in a record of the inbox, which anybody may have written; throws if it is none. */
export function decodeEnvelope(encoded: string): Invocation | Probe | Deadlock | Command {
  const envelope =
    decodeValue<Partial<Invocation & Probe & Deadlock & Command> | null | undefined>(encoded) ?? {}
  const { message, args, reply = '', idempotencyKey = '', chain = NO_LABELS } = envelope
  const { attempt = 0, causedAt = 0, probe, visited, deadlock, cycle, command, sequence } = envelope
  const hasTexts = typeof reply === 'string' && typeof idempotencyKey === 'string'
  const hasNumbers = Number.isSafeInteger(attempt) && Number.isFinite(causedAt)
  const isShort = hasTexts && reply.length + idempotencyKey.length <= NAMES_LENGTH_MAX
  if (isShort && hasNumbers && areLabels(chain)) {
    if (typeof message === 'string' && Array.isArray(args)) return { ...envelope, message, args }
    if (isProbeOrigin(probe) && areLabels(visited)) return { probe, chain, visited }
    if ((command === 'retry' || command === 'skip') && typeof sequence === 'number')
      return { command, sequence }
    if (typeof deadlock === 'number' && Number.isSafeInteger(deadlock) && areLabels(cycle))
      return { deadlock, cycle }
  }
  throw new Error('the record is no message of an entity')
}

/** Whether a stored envelope is an ask that a handler waits for. */
export function isAskOfHandler(encoded: string): boolean {
  try {
    return encoded.includes('chain') && decodeValue<Invocation>(encoded).chain !== undefined
  } catch {
    // This code could not answer it.
    return false
  }
}

function areLabels(labels: unknown): labels is readonly string[] {
  if (labels === NO_LABELS) return true
  if (!Array.isArray(labels)) return false
  for (const label of labels) if (typeof label !== 'string') return false
  return true
}

function isProbeOrigin(place: Probe['probe'] | undefined): place is Probe['probe'] {
  const { kind, id, partition, sequence } = place ?? {}
  const hasNames = typeof kind === 'string' && typeof id === 'string'
  return hasNames && Number.isSafeInteger(partition) && Number.isSafeInteger(sequence)
}

export function resultOutcome(result: unknown): string {
  return `R${encodeValue(result)}`
}

export function errorOutcome(error: ActorError): string {
  const encoded = encodeValue(packThrown(error))
  if (encoded.length <= VALUE_BYTES_MAX) return `E${encoded}`
  return errorOutcome(new ActorError(error.code, summaryOf(error), { outcome: 'not-written' }))
}

export function isFailure(outcome: string): boolean {
  return outcome.startsWith('E')
}

/** The result, or the error. */
export function decodeOutcome(outcome: string): unknown {
  const encoded = outcome.slice(1)
  return isFailure(outcome) ? unpackThrown(decodeValue<Thrown>(encoded)) : decodeValue(encoded)
}

/** An error as text of a limited length. */
export function summaryOf(error: unknown): string {
  const code = codeOf(error)
  return `${code === undefined ? '' : `${code}: `}${messageOf(error)}`.slice(
    0,
    ERROR_CHARACTERS_MAX,
  )
}
