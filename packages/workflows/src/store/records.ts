// What a workflow adds to the changelog of its kind (`entities/src/store/records.ts`). Values are encoded by
// `state/values.ts`. Pure.
//
//   s:<id>                  a RunState: the state of the run's entity, whose version is FORMAT_VERSION
//   j:<id>NULi              its input, as an Outcome
//   j:<id>NULe<number>      an Entry of its journal
//   j:<id>NULa<number>      the log of that step's asks, until the step has succeeded
//   j:<id>NULc<number>      that step's Checkpoint, likewise
//   j:<id>NULk<number>      how many of that step's long attempts in a row have not ended
//   j:<id>NULq<request>     a Request
//   j:<id>NULs<serial>      a signal that was not received yet, as an Outcome
//   j:<id>NULb              the BufferedSignal[] that a deleted run has left to the next one
//   j:<id>NULr              the Outcome of the run
//   j:<id>NULw              the callers that wait for it, as Waiter[]
//   j:<id>NULo              the fingerprint of the differences that a person has accepted, until the next replay
//   j:<id>NULp              the keys of the differences that were accepted ahead, until a replay has those
//   j:<id>NULu              the SkippedSends
//   j:<id>NULt              the ScheduleState, under the id of the schedule
//   r:<id>                  the run has a step to attempt, so a new owner must replay it
//   a:                      the LaterKeys of the partition

import { numberedKey } from '@actorlog/entities/extension'
import { utf8Of } from '@actorlog/io-node/byte-strings'
import { ActorError, type Thrown, unpackThrown } from '@actorlog/runtime/actors'
import { RESULT_BYTES_MAX, shortened, storedThrown } from '@actorlog/stateful-engine/messages'
import { encodeValue } from '@actorlog/stateful-engine/state'
import { isFinal, withFinality } from './final-errors.ts'

/** A release holds the runs that are stored in a later format than its own. */
export const FORMAT_VERSION = 1
/** See `rules` of `RunState`. */
export const RULES = 2
export const RUNNABLE = 'r:'
export const LATER_KEYS = 'a:'

/** A value, or what was thrown. `awaitsRetry` tells a parent that its child has failed without a final answer. */
export type Outcome =
  { readonly value?: unknown } | { readonly error: Thrown; readonly awaitsRetry?: true }

/** What a child tells its parent. `wasCancelled`: its function has got a cancellation, and may have caught it. */
export type ChildOutcome = Outcome & { readonly wasCancelled?: true }

/** What a journal has. A 'send' starts, signals or cancels another run, and a 'handler' is one call of `this.on`'s. */
export type WorkflowStepType =
  'step' | 'sleep' | 'receive' | 'child' | 'condition' | 'send' | 'handler'

/** An attempt at a step that has failed. */
export interface WorkflowAttemptError {
  /** Counted from 1. */
  readonly attempt: number
  /** When it began and failed, in ms since 1970. */
  readonly startedAt: number
  readonly endedAt: number
  readonly error: string
}

/** A run of any workflow. `partitions` is for topics that do not exist yet. */
export interface RunAddress {
  readonly workflow: string
  readonly id: string
  readonly partitions: number
}

/** The entry of another run that waits for this one. */
export interface Parent extends RunAddress {
  readonly token: string
  readonly number: number
  /** That of its id, so that a deletion can tell it without a lookup. */
  readonly partition: number
  /** Its message has started this run, so it may cancel it. */
  readonly isStarter?: boolean
}

/** How often the function has called `this.random()`, `this.uuid()` and the global `randomUUID()`. */
export interface Draws {
  readonly random: number
  readonly uuid: number
  readonly randomUUID?: number
}

export const DRAW_METHODS: readonly (keyof Draws)[] = ['uuid', 'random', 'randomUUID']

/**
 * Stands for a value that has left the run: its hash, or its text if it is a number, a boolean or the like. A small
 * object has one for each field.
 */
export type Digest = number | string | Readonly<Record<string, number | string>>

/**
 * A value as JSON, or encoded if JSON would lose something. Of a long one, only the beginning and the end of its text
 * are stored.
 */
export type ValueText =
  string | { readonly encoded: string } | readonly [head: string, tail: string]

/** For the fields that a `Digest` has as a hash. The name of a whole value is empty. Stored since 0.5.0. */
export type ValueTexts = Readonly<Record<string, ValueText>>

/**
 * The sends that new code has added to the past of the run with this token, and that every replay leaves out. They do
 * not count in the `count` of an entry. Each has a key for its place (`replay/added-calls.ts`).
 */
export interface SkippedSends {
  readonly token: string
  readonly keys: readonly number[]
}

/** Differences that are accepted for any run, in what it has done until a time (`replay/acceptance.ts`). */
export type LaterKeys = readonly (readonly [key: number, until: number])[]

/** How a call of a handler has ended. `after` is the number of outcomes by then. */
export interface Handled {
  readonly after?: number
  readonly isRefused?: true
  /** Of the answer to an ask, or of the name and the code of the error. */
  readonly answer?: Digest
  readonly texts?: ValueTexts
}

/**
 * A call of the function, or of one of its handlers. It is written when the function calls it, and again when it
 * changes.
 */
export interface Entry {
  /** Counts the entries of the run from 1. */
  readonly number: number
  /** A replay matches it by these three. `count` counts the calls with this type and name from 1. */
  readonly type: WorkflowStepType
  readonly name: string
  readonly count: number
  /** How many earlier entries have the same three, since a release has removed calls. It is part of the key. */
  repeats?: number
  /** How many outcomes the function had got when it made the call. */
  readonly after: number
  readonly startedAt: number
  /** It stands for all calls that were made with it, which did not fit the journal. */
  readonly isRefused?: true
  /** When its sleep, timeout or pause between attempts ends. */
  dueAt?: number
  /** The attempts that have ended, and those of them before a person's `retry` of the failed run. */
  attempts?: number
  attemptsBefore?: number
  /** The last few. */
  errors?: WorkflowAttemptError[]
  /** For the guard against a step that ends its process. */
  sequence?: number
  /** Also the run that a send goes to. */
  child?: RunAddress
  /** The ask that a handler answers. */
  readonly request?: string | undefined
  /** These three are what a replay is compared with. Earlier releases have not stored them, and ignore them. */
  readonly drawn?: Draws | 0
  sent?: Digest
  readonly handled?: Handled
  /** The differences from those that a person has accepted. */
  accepted?: string[]
  /** Of the value that `sent` stands for. */
  texts?: ValueTexts
  /** Of a lost receive whose timeout has passed: the serial of the last signal that came before it. */
  lastSerial?: number
  /** Nothing has handled the error of the step, child or handler, which has failed the run. */
  isUnhandled?: true
  /** Of a handler whose failure a retry has taken back: the number of outcomes at that failure. */
  failedAfter?: number
  /** The child was told to cancel, or has ended since. */
  cancellation?: 'sent' | 'done'
  /** A retry has taken the child up again. 'cancellation': the run's failure had told it to cancel. */
  retriedAfter?: 'failure' | 'cancellation'
  /** Once it has ended. `position` counts the outcomes in the order in which the function has got them, from 1. */
  end?: { readonly position: number; readonly at: number; readonly outcome: Outcome }
}

/** A signal whose value is stored under `serial`. */
export interface BufferedSignal {
  readonly name: string
  readonly at: number
  readonly serial: number
  /** If it is an ask, which only a handler takes. */
  readonly request?: string
  /** A receive with a callback has asked for it, and has lost a race. */
  isLeft?: true
}

/** An ask until it is answered. One with an idempotency key is kept afterwards. */
export interface Request {
  readonly name: string
  /** Of the name and the value. */
  readonly hash: number
  readonly at: number
  readonly replies: readonly string[]
  readonly answer?: Outcome
}

/** What a step has saved last. `serial` counts its checkpoints. */
export interface Checkpoint {
  readonly serial: number
  readonly value?: unknown
}

/** In place of the timeout of an ask for the result: its caller has got the run's failure. */
export const CONFIRMATION = -1

/** The answer to an ask for the result. The failure is reported unless the caller confirms it. */
export type ResultAnswer = Outcome & { readonly mustConfirm?: true }

/** An ask for the result, whose caller has asked again or left by `until`. */
export interface Waiter {
  readonly reply: string
  readonly until: number
  /** When the owner of the partition that has taken the ask began. */
  readonly owner?: number
}

/** All of a run that is small. */
export interface RunState {
  status: 'notStarted' | 'running' | 'waiting' | 'completed' | 'failed' | 'cancelled'
  /** From its start message. It tells the run from an earlier one with its id. */
  token: string
  /** The user's `version` at its start. */
  version: number
  /**
   * The function has its own `Date`, `Math.random` and `randomUUID`, and the receive of a lost async function waits.
   * Absent if 0.9.0 or an earlier release has begun the journal, which would then be read in another way.
   */
  rules?: typeof RULES | undefined
  /**
   * The run has the rules that came after 0.10.0. Absent if that release or an earlier one has begun the journal, so
   * that the run goes on as it did. Those releases ignore this field.
   */
  hasStrictRules?: true | undefined
  startedAt: number | null
  endedAt: number | null
  error: string | null
  /** The numbers of entries, of those that have ended, and of all signals so far. */
  entries: number
  outcomes: number
  serial: number
  /** Of the input, the inputs of children, the outcomes and the buffered signals. */
  bytes: number
  /** 'warned': half of a limit is used. 'full': the function has got the error. */
  size: 'small' | 'warned' | 'full'
  /** The characters of the `ValueTexts` in its journal, which do not count in `bytes`. */
  textLength?: number
  /** The number of entries at that error. */
  fullAt?: number
  /** 'requested' until the function has got the error. */
  cancellation: 'none' | 'requested' | 'thrown'
  /** The first few entries that have not ended. */
  open: { readonly type: WorkflowStepType; readonly name: string; readonly error?: string }[]
  signals: BufferedSignal[]
  parents: Parent[]
  /** Once the function has ended: the number of outcomes that it had got by then. */
  endedAfter?: number
  /** The function has ended, and the run still waits for steps, children or handlers. */
  isFinishing?: true
  /** When the function was last begun again with a new input. */
  continuedAt?: number
  /** The answers that are kept for idempotency keys, and when the old ones were last dropped. */
  answerBytes?: number
  answersDroppedAt?: number
  /**
   * The draws up to the latest outcome. An earlier release leaves them as they are, so they say when they were made.
   */
  drawn?: Draws & { readonly token: string; readonly after: number }
  /**
   * The numbers of outcomes at which the run has gone on with code that had made fewer draws. The draws after each are
   * of a new series, or they would repeat earlier values.
   */
  redrawn?: { readonly token: string; readonly after: readonly number[] }
  /** Of a failed run: it has no final answer. Read it with `awaitsRetry`, as 0.10.0 has not always stored it. */
  awaitsRetry?: boolean
  /** The serial of the signal that has started the run, with `startOn`. */
  startedBy?: number
  progress?: unknown
  /** The last few. */
  warnings?: string[]
}

export function newRunState(): RunState {
  return {
    status: 'notStarted',
    token: '',
    version: 1,
    startedAt: null,
    endedAt: null,
    error: null,
    entries: 0,
    outcomes: 0,
    serial: 0,
    bytes: 0,
    size: 'small',
    cancellation: 'none',
    open: [],
    signals: [],
    parents: [],
  }
}

/** The keys of one run. */
export class RunKeys {
  readonly prefix: string
  readonly input: string
  readonly entries: string
  readonly requests: string
  readonly result: string
  readonly waiters: string
  readonly acceptance: string
  readonly runnable: string

  constructor(id: string) {
    const bytes = utf8Of(id)
    this.prefix = `j:${bytes}\0`
    this.input = `${this.prefix}i`
    this.entries = `${this.prefix}e`
    this.requests = `${this.prefix}q`
    this.result = `${this.prefix}r`
    this.waiters = `${this.prefix}w`
    this.acceptance = `${this.prefix}o`
    this.runnable = RUNNABLE + bytes
  }

  get acceptedAhead(): string {
    return `${this.prefix}p`
  }

  get leftSignals(): string {
    return `${this.prefix}b`
  }

  get skippedSends(): string {
    return `${this.prefix}u`
  }

  entry(number: number): string {
    return numberedKey(this.entries, number)
  }

  askLog(number: number): string {
    return numberedKey(`${this.prefix}a`, number)
  }

  checkpoint(number: number): string {
    return numberedKey(`${this.prefix}c`, number)
  }

  interruptions(number: number): string {
    return numberedKey(`${this.prefix}k`, number)
  }

  request(request: string): string {
    return this.requests + utf8Of(request)
  }

  signal(serial: number): string {
    return numberedKey(`${this.prefix}s`, serial)
  }
}

/** The stored copy is as final as `thrown`, although it may lack deep causes and large fields. */
export function thrownOutcome(thrown: unknown): Outcome {
  return { error: withFinality(withinLimit(storedThrown(thrown)), isFinal(thrown)) }
}

/** The result of a run whose function has thrown `cause`, which is stored already. A refusal stays as it is. */
export function failedOutcome(text: string, cause: Thrown): Outcome {
  const error = storedThrown(new ActorError('ACTOR_FAILED', text))
  const fields = 'fields' in error ? error.fields : []
  const stored = withinLimit({ ...error, fields: [['cause', cause, false], ...fields] })
  return { error: withFinality(stored, isFinal(unpackThrown(cause))) }
}

function withinLimit(error: Thrown): Thrown {
  return encodeValue({ error }).length <= RESULT_BYTES_MAX ? error : shortened(error)
}

/** Of a child whose work is not done. Its error is not final for the function that gets it. */
export function unfinishedOutcome(outcome: Outcome): Outcome {
  if (!('error' in outcome)) return outcome
  return { error: withFinality(outcome.error, false), awaitsRetry: true }
}

/** Returns the value, or throws the error. */
export function unwrap(outcome: Outcome): unknown {
  if ('error' in outcome) throw unpackThrown(outcome.error)
  return outcome.value
}

/** Whether a record of the changelog is an entry that has ended. Its value may be text that has lost some bytes. */
export function isEndedEntry(key: string, value: string): boolean {
  return key.startsWith('j:') && key.includes('\0e') && value.includes('position')
}
