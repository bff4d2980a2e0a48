// The judge's own account of a run: a list in shared memory, to which every thread adds what it does and sees. It needs
// no message, so it survives the death of a thread, and owes nothing to the code that is judged.
import { threadId } from 'node:worker_threads'
import type { RoomsFact } from './rooms/facts.ts'

/** What happened. `id` is that of a message, and `actor` names one actor, member or child. */
export type Fact =
  | { readonly type: 'started'; readonly actor: string; readonly worker: number }
  | { readonly type: 'hook'; readonly hook: 'start' | 'stop'; readonly actor: string }
  | { readonly type: 'sent' | 'aborted' | 'portClosed' | 'wrongValue'; readonly id: number }
  | { readonly type: 'began'; readonly id: number; readonly actor: string; readonly worker: number }
  | { readonly type: 'ended'; readonly id: number; readonly how: 'returned' | 'threw' | 'obeyed' }
  /** The event loop of the handler's thread has run since the handler ended. */
  | { readonly type: 'turnEnded'; readonly id: number }
  /** The promise of an ask or a tell has settled, or the call has thrown. `code` is 'ok', 'aborted' or an error's. */
  | {
      readonly type: 'settled'
      readonly id: number
      readonly code: string
      readonly outcome?: string
    }
  /** The thread that notes it ends, or the main thread ends a worker, or the scheduler ends a thread. */
  | { readonly type: 'death'; readonly worker?: number; readonly ofThread?: number }
  | { readonly type: 'stopping'; readonly target: number; readonly isForced: boolean }
  | { readonly type: 'phase'; readonly phase: Phase }
  | { readonly type: 'event'; readonly event: ReportedEvent }
  | LifeFact
  | RoomsFact

/** What only the programs about life note. An instance or an open message is named by its entry's index. */
type LifeFact =
  | {
      readonly type: 'instance'
      readonly actor: string
      readonly worker: number
      readonly hasHook: boolean
    }
  | { readonly type: 'stopBegan' | 'stopEnded' | 'saved'; readonly instance: number }
  | { readonly type: 'taskBegan'; readonly task: string }
  | { readonly type: 'taskEnded'; readonly task: string; readonly result: string }
  | { readonly type: 'allTold' | 'unstashed'; readonly actor: string }
  | {
      readonly type: 'leftOpen'
      readonly actor: string
      readonly message: string
      readonly isAsk: boolean
    }
  | {
      readonly type: 'heardStop' | 'heardRestart'
      readonly watcher: string
      readonly actor: string
    }
  | { readonly type: 'blocked'; readonly worker: number }
  | { readonly type: 'counted'; readonly count: number }
  | { readonly type: 'worked' }

/** After 'idle' and 'warm', a program about delivery starts, uses and stops some pools. */
export type Phase = 'spawned' | 'idle' | 'warm' | 'closing' | 'closed'

/** The fields of the system's events that the rules read. */
export interface ReportedEvent {
  readonly type: string
  readonly id?: string
  readonly message?: string
  readonly handler?: string
  readonly reason?: string
  readonly outcome?: string
  readonly isAsk?: boolean
  readonly worker?: number
  readonly unfinished?: number
  readonly dropped?: number
}

/** A fact with its thread, its time in milliseconds, and its place in the account. */
export type Entry = Fact & { readonly thread: number; readonly at: number; readonly index: number }

const ENTRY_BYTES = 256
const ENTRIES_MAX = 4096

export function createAccount(): SharedArrayBuffer {
  return new SharedArrayBuffer(ENTRY_BYTES * (ENTRIES_MAX + 1))
}

/** Returns the index of the entry. */
export function note(
  account: SharedArrayBuffer,
  fact: Fact,
  at: number = Number(process.hrtime.bigint()) / 1e6,
): number {
  const words = new Int32Array(account)
  const index = Atomics.add(words, 0, 1)
  const text = JSON.stringify({ ...fact, thread: threadId, at, index })
  if (index >= ENTRIES_MAX || text.length > ENTRY_BYTES - 4) throw new Error(`No room for ${text}`)
  const start = (index + 1) * ENTRY_BYTES
  // The length comes last, so an entry whose thread died in the middle of it does not count.
  Atomics.store(words, start / 4, Buffer.from(account).write(text, start + 4, 'latin1'))
  return index
}

/** Counts from 0, across all threads. */
export function nextNumber(account: SharedArrayBuffer): number {
  return Atomics.add(new Int32Array(account), 2, 1)
}

export function entriesOf(account: SharedArrayBuffer, from = 0): Entry[] {
  const bytes = Buffer.from(account)
  const entries: Entry[] = []
  for (let index = from; index < Math.min(ENTRIES_MAX, bytes.readInt32LE(0)); index++) {
    const start = (index + 1) * ENTRY_BYTES
    const end = start + 4 + bytes.readInt32LE(start)
    if (end > start + 4) entries.push(JSON.parse(bytes.toString('latin1', start + 4, end)))
  }
  return entries
}

/** Notes an event of the system without its long fields. */
export function noteEvent(account: SharedArrayBuffer, event: object): void {
  const { reason, ...fields } = Object(event)
  for (const name of ['error', 'name', 'actors', 'running', 'stack', 'candidates'])
    delete fields[name]
  note(account, { type: 'event', event: { ...fields, reason: reason?.slice(0, 40) } })
}
