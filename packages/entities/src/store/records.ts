// The changelog of a kind of entity. Values are encoded by `state/values.ts`. Pure.
//
//   s:<id>                      its state
//   m:<sequence>                a Parked message, which was taken from the inbox and is not done
//   q:<id>NUL<sequence>         such a message that is spilled: the mailboxes had no room for it
//   w:<sequence><0>             the key of the first of these, for an entity that is not busy
//   h:<id>                      a Hold: the entity's messages are all spilled, and wait for other code
//   d:<id>                      the place of a deletion that waits behind other messages
//   u:<until><sequence>         the key of a hold that ends
//   e:<id>NUL<due><sequence>    marks a timer's message that goes ahead of those with later times
//   n:<id>NUL<name>             a StoredTimer
//   t:<due><serial>             the key of a timer that has not fired
//   k:<id>NUL<key>              what an idempotency key was used for, and the outcome
//   x:<expiry><sequence>        the key of that entry
//   p:<producer id>             which of its records were taken from the inbox (`taken-batches.ts`)
//
// Numbers in keys have 14 hexadecimal digits, so that they sort.

import { textIn, utf8Of } from '@actorlog/io-node/byte-strings'
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import type { HoldReason } from '@actorlog/stateful-engine/handlers'
import type { AskLog, Lineage, LineageProgress, MadeAsk } from '@actorlog/stateful-engine/messages'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'

/** A timer that is due. Only in a parked message. */
export interface Firing {
  readonly timer: string
  readonly serial: number
}

/** Why an entity waits for other code. */
export interface Hold {
  readonly id: string
  readonly reason: HoldReason
  /** Of its first message. The name is empty if that cannot be decoded. */
  readonly sequence: number
  readonly message: string
  readonly error: string
  /** In ms since 1970. At `until` the message is given up; null if it never is. */
  readonly since: number
  readonly until: number | null
  /** Of the differences between a workflow's code and its run, if a person can accept them. */
  readonly fingerprint?: number
}

/** The failed attempts at a message, as `retry-limits.ts` counts them. */
export interface Failing {
  /** The name of the handler, which the envelope of a timer lacks. */
  readonly message: string
  /** When the last one has failed, in ms since 1970. */
  readonly at: number
  /** When the first one has failed. Releases up to 0.9.0 do not store it. */
  readonly since?: number | undefined
  /** For how long the message has been tried again. */
  readonly forMs: number
  /** Those whose error no outage causes. */
  readonly mistakes: number
  /** The pause after the last failed attempt has run out, or a person's retry has ended it early. */
  readonly isPauseOver?: boolean | undefined
}

/** What is stored with the envelope of a message that is not done. */
export interface Parked {
  readonly id: string
  readonly attempts: number
  readonly trace: TraceHeaders | null
  readonly asks?: MadeAsk[] | undefined
  /** Without `made`, which is in `asks`, where every release reads it. */
  readonly askLog?: Omit<AskLog, 'made'> | undefined
  /** These are explained in `mail.ts`. */
  readonly isRepeat?: boolean | undefined
  readonly error?: string | undefined
  readonly failing?: Failing | undefined
  readonly time?: number | undefined
  readonly causedAt?: number | undefined
  readonly toldAt?: number | undefined
  readonly isRead?: boolean | undefined
  readonly heldSince?: number | undefined
  readonly isSkipped?: boolean | undefined
}

/** The times of a cron expression. */
export interface CronTimes {
  readonly expression: string
  readonly timeZone: string
}

/** A timer, from when it is set until its message is done. */
export interface StoredTimer {
  readonly message: string
  readonly args: readonly unknown[]
  readonly dueAt: number
  readonly intervalMs: number | null
  readonly cron?: CronTimes
  readonly skipMissed?: true
  readonly delayMs?: number
  /** Only if a processor's backlog has set the timer, for the warning of later processors. */
  readonly lineage?: Lineage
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
  /** As in the engine's progress. */
  readonly blockedKeys?: number | undefined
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
  /** Of the spilled messages with a `toldAt`. `oldest` may be that of a message that has left since. */
  readonly spilledTold?: { readonly count: number; readonly oldest: number } | undefined
  /** These two are explained in `lineages.ts`. */
  readonly lineages?: LineageProgress | undefined
  readonly lostLineage?: Lineage | undefined
  /** The last number that was given to a message or a timer. */
  readonly sequence: number
  /** Random. With a sequence, it identifies a message among those of all partitions, kinds and copies of a cluster. */
  readonly origin: string
  /** The highest that a state was stored with. The first release with entities refuses the partition by it. */
  readonly version: number
}

export const STATE = 's:'
export const PARKED = 'm:'
export const SPILLED = 'q:'
export const TIMER = 'n:'
export const SPILLED_ENTITY = 'w:'
export const HELD = 'h:'
export const HOLD_END = 'u:'
export const OVERDUE = 'e:'
export const DUE = 't:'
export const EXPIRY = 'x:'
export const PRODUCER = 'p:'

const DIGITS = 14
/** A release without cron would end such a timer after one tick. It lacks a handler of this name, and holds it. */
const CRON_MARK = ' (a cron timer, which needs a newer actorlog)'

export function stateKey(id: string): string {
  return `${STATE}${utf8Of(id)}`
}

export function holdKey(id: string): string {
  return HELD + utf8Of(id)
}

export function deletionKey(id: string): string {
  return `d:${utf8Of(id)}`
}

export function timerKey(id: string, name: string): string {
  return `${TIMER}${utf8Of(id)}\0${utf8Of(name)}`
}

export function spilledPrefix(id: string): string {
  return `${SPILLED}${utf8Of(id)}\0`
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

/** The entity whose state, timer or waiting message the entry is; undefined for any other entry. */
export function entityIn(key: string, value: string): string | undefined {
  if (key.startsWith(STATE)) return textIn(key.slice(2))
  if (key.startsWith(TIMER) || key.startsWith(SPILLED)) return namesIn(key)[0]
  return key.startsWith(PARKED) ? decodeParked(value)[0].id : undefined
}

export function isRepeating({
  intervalMs,
  cron,
}: Pick<StoredTimer, 'intervalMs' | 'cron'>): boolean {
  return intervalMs !== null || cron !== undefined
}

export function encodeTimer(timer: StoredTimer): string {
  return encodeValue(timer.cron ? { ...timer, message: timer.message + CRON_MARK } : timer)
}

/** Undefined for an empty value. */
export function decodeTimer(value: string): StoredTimer | undefined {
  const timer = decodeValue<StoredTimer | undefined>(value)
  return timer?.cron ? { ...timer, message: timer.message.slice(0, -CRON_MARK.length) } : timer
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

/** A line of JSON, and the envelope as it came. */
export function encodeParked(parked: Parked, envelope: string): string {
  return `${utf8Of(JSON.stringify(parked))}\n${envelope}`
}

export function decodeParked(value: string): [parked: Parked, envelope: string] {
  const at = value.indexOf('\n')
  return [decodeValue<Parked>(value.slice(0, at)), value.slice(at + 1)]
}
