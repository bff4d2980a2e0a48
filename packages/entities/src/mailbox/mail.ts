// A message between the inbox and its end, and its stored form. Pure.
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import type { AskLog, MadeAsk } from '@actorlog/stateful-engine/messages'
import { invocationIn } from '@actorlog/stateful-engine/messages'
import type { Store } from '@actorlog/stateful-engine/program'
import { decodeParked, encodeParked, type Failing, numberedKey, PARKED } from '../store/records.ts'

/** A message for an entity, or a timer that is due. */
export interface Mail {
  readonly id: string
  readonly sequence: number
  readonly envelope: string
  readonly trace: TraceHeaders | undefined
  /** Its place in the entity's order, in ms since 1970. Undefined if a release without times has stored it. */
  time: number | undefined
  /** If a handler has sent it: the time of that handler. */
  causedAt?: number | undefined
  /** That of its lineage, if later processors may wait for it. */
  toldAt?: number | undefined
  /** Those that have failed. */
  attempts: number
  /** Of the last one. */
  error?: string | undefined
  failing?: Failing | undefined
  /** Only if a release without `askLog` has stored it. */
  asks?: MadeAsk[] | undefined
  askLog?: AskLog | undefined
  /** An ask for a read-only handler, which runs beside the entity's other messages. */
  isRead?: boolean | undefined
  /** Such a read whose handler has run and changed nothing, but whose reply was lost. It must change nothing now. */
  isRepeat?: boolean | undefined
  /** Since when its entity has waited for other code. */
  heldSince?: number | undefined
  /** A person has skipped it, so no further attempt begins. */
  isSkipped?: boolean | undefined
  /** The following are not stored. */
  storedIn?: 'parked' | 'spilled' | undefined
  /** The inbox has been searched for commands since its last attempt. */
  isSearched?: boolean | undefined
  /** About the size of `askLog`. */
  logBytes?: number | undefined
  /** The `reply` of an ask that a handler waits for. */
  awaitedAs?: string | undefined
  /** When this owner made its first attempt at it. */
  begunAt?: number | undefined
  next?: Mail | undefined
}

export function encodeMail(mail: Mail): string {
  const { id, attempts, error, trace = null, time, causedAt, heldSince, envelope } = mail
  const { isRead, isRepeat, isSkipped, toldAt, failing, askLog: log } = mail
  const asks = log?.made ?? mail.asks
  const askLog = log && { scope: log.scope, attempts: log.attempts, sent: log.sent }
  const rare = { isRead, isRepeat, isSkipped, failing }
  return encodeParked(
    { id, attempts, error, trace, asks, askLog, time, causedAt, toldAt, heldSince, ...rare },
    envelope,
  )
}

export function decodeMail(value: string, sequence: number): Mail {
  const [parked, envelope] = decodeParked(value)
  const { trace, time, asks = [], askLog } = parked
  const { chain, reply } = (envelope.includes('chain') && invocationIn(envelope)) || {}
  return {
    ...parked,
    sequence,
    envelope,
    time,
    trace: trace ?? undefined,
    askLog: askLog && { ...askLog, made: asks },
    logBytes: askLog && value.length - envelope.length,
    awaitedAs: chain && reply,
  }
}

/** Whether the handler has asked another entity in any attempt. */
export function hasAsked({ askLog, asks }: Mail): boolean {
  return askLog !== undefined || (asks?.length ?? 0) > 0
}

/** Created at the first ask. `origin` is the partition's. */
export function askLogOf(mail: Mail, origin: string): AskLog {
  mail.askLog ??= {
    scope: `${origin}/${mail.sequence}`,
    attempts: 0,
    made: mail.asks ?? [],
    sent: {},
  }
  return mail.askLog
}

/** For a message that has failed, and may be sent again; undefined if its handler has made no ask. */
export function passedAskLog(mail: Mail, origin: string): AskLog | undefined {
  if (!hasAsked(mail)) return undefined
  const log = askLogOf(mail, origin)
  return { ...log, attempts: log.attempts + mail.attempts + 1 }
}

/** An ask that has changed nothing, as `Task.reply` takes it. */
export function requestOf(mail: Mail): string {
  return `${mail.sequence} ${encodeMail({ ...mail, isRead: true, isRepeat: true })}`
}

/** Before the mailboxes are restored: makes a parked message of what `requestOf` has returned. */
export function parkRequest(store: Store, request: string): void {
  const value = request.slice(request.indexOf(' ') + 1)
  store.put(numberedKey(PARKED, Number.parseInt(request, 10)), { value })
}
