// What a message remembers of its handler's asks, so that none is applied twice however often and however late the
// handler runs again. It stays with the message: in the store, in its dead letter, and in the error that its own asker
// gets. The asked entity knows an ask only for `keepIdempotencyKeys`, and is relied on only where this log has no
// outcome. Pure.
import { createHash } from 'node:crypto'
import { isPlainObject } from '../state/storable.ts'
import type { MadeAsk } from './ask-numbers.ts'

/** What is known of one ask. One that has certainly changed nothing has no entry. */
export interface SentAsk {
  /** When it was first sent, in ms since 1970, unless its outcome is here. */
  readonly sentAt?: number | undefined
  /** The outcome of one that has succeeded. */
  readonly answer?: string
  /** Of one that has failed after its handler had made asks. */
  readonly askLog?: AskLog | undefined
}

/** The asks of all attempts at one message. */
export interface AskLog {
  /** Begins their idempotency keys. */
  readonly scope: string
  /** The attempts that were made before the message was sent again. */
  readonly attempts: number
  readonly made: MadeAsk[]
  /** By `askName`. */
  readonly sent: Record<string, SentAsk>
}

/** Stands for all asks that have found no room. */
const OTHERS = '*'
const NAME_LENGTH = 11

/** Shared by the attempts, as an answer may come when the next one has begun. */
const sizes = new WeakMap<AskLog['sent'], number>()

/** `parts` tell the ask from all others of its message. */
export function askName(...parts: readonly (string | number)[]): string {
  return createHash('sha256').update(parts.join('\0')).digest('base64url').slice(0, NAME_LENGTH)
}

/** One attempt's view of `AskLog.sent`. */
export class SentAsks {
  readonly #sent: AskLog['sent']
  /** As the earlier attempts have left it. */
  readonly #others: SentAsk | undefined
  readonly #bytesMax: number

  constructor(sent: AskLog['sent'], bytesMax: number) {
    this.#sent = sent
    this.#others = sent[OTHERS]
    this.#bytesMax = bytesMax
    sizes.set(sent, Buffer.byteLength(JSON.stringify(sent)))
  }

  get bytes(): number {
    return sizes.get(this.#sent) ?? 0
  }

  get(name: string): SentAsk | undefined {
    return this.#sent[name] ?? this.#others
  }

  /** Before the ask is sent. */
  sending(name: string, now: number): void {
    const { sentAt = now, askLog } = this.get(name) ?? {}
    if (this.set(name, { sentAt, askLog }) || this.#sent[OTHERS] !== undefined) return
    this.#sent[OTHERS] = { sentAt }
  }

  /** Returns false, and changes nothing, if there is no room. Undefined deletes the entry. */
  set(name: string, ask: SentAsk | undefined): boolean {
    const bytes = this.bytes - bytesOf(this.#sent[name]) + bytesOf(ask)
    if (bytes > Math.max(this.#bytesMax, this.bytes)) return false
    sizes.set(this.#sent, bytes)
    if (ask === undefined) delete this.#sent[name]
    else this.#sent[name] = ask
    return true
  }
}

/** Anybody may have written the record that it comes from. */
export function isAskLog(log: unknown): log is AskLog {
  const { scope, attempts, made, sent } = Object(log)
  const isMade = (ask: unknown): boolean =>
    Array.isArray(ask) && ask.every((it) => it === null || typeof it === 'number')
  const isSent = (ask: unknown): boolean => {
    const { sentAt = 0, answer = '', askLog } = Object(ask)
    const hasLog = askLog === undefined || isAskLog(askLog)
    return Number.isFinite(sentAt) && typeof answer === 'string' && hasLog
  }
  return (
    typeof scope === 'string' &&
    Number.isSafeInteger(attempts) &&
    Array.isArray(made) &&
    made.every(isMade) &&
    isPlainObject(sent) &&
    Object.values(sent).every(isSent)
  )
}

function bytesOf(ask: SentAsk | undefined): number {
  return ask === undefined ? 0 : NAME_LENGTH + 4 + Buffer.byteLength(JSON.stringify(ask))
}
