// Repeats a read whose broker is paused or has just died: the cluster needs some seconds to notice that.

import { setTimeout as pause } from 'node:timers/promises'
import { ActorlogError, type CallOptions } from '@actorlog/client'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'

const FIRST_MS = 2_000
const ATTEMPTS_MAX = 5
const PAUSE_MS = 100

/** Each attempt may take twice as long as the one before, about a minute in all. */
export async function retriedRead<Result>(
  signal: AbortSignal,
  read: (call: CallOptions) => Promise<Result>,
): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read({ signal, timeout: exponentialBackoffMs(FIRST_MS, attempt - 1) })
    } catch (error) {
      const mayPass = error instanceof ActorlogError && error.retriable
      if (!mayPass || signal.aborted || attempt === ATTEMPTS_MAX) throw error
      await pause(PAUSE_MS)
    }
  }
}
