// What can happen to an event that a fault meets, instead of its usual course.

/** A fate that takes time. The world adds the number of the fault that chose it, so that healing ends the wait. */
export interface Healable {
  readonly fault?: number
}

export type CallFate =
  /** Not executed; the response has this error code. */
  | { readonly type: 'refuse'; readonly errorCode: number }
  /** Executed; `change` modifies the response. */
  | { readonly type: 'alter'; readonly change: (response: unknown) => unknown }
  /** No answer is sent, whether it is executed or not. */
  | { readonly type: 'silence'; readonly isExecuted: boolean }
  | ({ readonly type: 'twice'; readonly gapMs: number } & Healable)
  | ({ readonly type: 'delay'; readonly requestMs: number; readonly responseMs: number } & Healable)
  /** `instead`: it is executed, and the connection closes in the place of its response. */
  | { readonly type: 'disconnect'; readonly when: 'before' | 'instead' | 'amid' | 'after' }
  /** Modifies the frame of the answer. */
  | { readonly type: 'reframe'; readonly change: (frame: Uint8Array) => Uint8Array }

export type AttemptFate =
  | { readonly type: 'refuse'; readonly code: string }
  /** No answer for this time, then ETIMEDOUT; ends early when the rule is removed. */
  | { readonly type: 'stall'; readonly ms: number }
  | ({ readonly type: 'delay'; readonly ms: number } & Healable)

export type SegmentFate =
  /** In addition to the link's own delay; everything behind it on this stream waits too. */
  | ({ readonly type: 'delay'; readonly ms: number } & Healable)
  /** Holds it, and everything behind it, until the rule is removed: a cut, a clog. */
  | { readonly type: 'hold' }
  /** Both ends see ECONNRESET after the first `afterBytes` of it. */
  | { readonly type: 'reset'; readonly afterBytes?: number }
  /** Delivers it in pieces. */
  | ({ readonly type: 'slice'; readonly sizeBytes: number; readonly gapMs: number } & Healable)
  | { readonly type: 'replace'; readonly bytes: Uint8Array }
  /** Drops it and everything behind it without notice, as if the peer had disappeared. */
  | { readonly type: 'vanish' }

/** The number of copies, their delay, and whether later messages may overtake them. */
export interface MessageFate extends Healable {
  readonly copies: 0 | 1 | 2
  readonly delayMs: number
  readonly mayOvertake?: boolean
  /** The additional delay of the second copy, which later messages may overtake. Default 0. */
  readonly againAfterMs?: number
}

export type DiskFate =
  /** Fails with a system code; the first `writtenBytes` of a write still reach the file. */
  | { readonly type: 'fail'; readonly code: string; readonly writtenBytes?: number }
  /** Blocks the broker for this time, then proceeds. */
  | ({ readonly type: 'slow'; readonly ms: number } & Healable)
  /** A write or sync that reports success, but does nothing. */
  | { readonly type: 'lie' }
  /** A write or read at a different place in the same file. */
  | { readonly type: 'misplace'; readonly byBytes: number }
  /** A read that returns the contents from `ago` writes earlier. */
  | { readonly type: 'stale'; readonly ago: number }
  /** A sync that fails once, after which its pages are marked clean, and lost. */
  | { readonly type: 'forget' }

/** What remains of unsynced data after a power failure. */
export type PowerLoss = 'nothing' | 'prefix' | 'subset' | 'torn'
