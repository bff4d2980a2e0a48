// What one thread has for a pool's thread that is not running. The frames wait, as for any thread that is down, and the
// main thread is told. It starts that thread, or says that the actor is gone: `system/pools/pool-threads.ts`.
import type { StopReason } from '../../api/stop-reason.ts'
import type { Service } from '../../definitions/extension.ts'
import { BROADCAST } from '../../definitions/keys.ts'
import {
  CALL,
  CREDIT,
  DROPPED,
  type Frame,
  MESSAGE,
  STOP,
  TERMINATED,
  WATCH,
} from '../../transport/frames.ts'
import type { Peer } from '../../transport/peer.ts'
import { discardIn, type Peers } from '../../transport/peers.ts'
import { actorKeyOf } from '../../transport/thread-gate.ts'
import { STOPPED } from '../dropped-messages.ts'
import { deathError, type OpenAsks } from '../open-asks.ts'

/** The main thread's service. It takes the thread, a `ThreadRequest`, and the key of an actor or a pool, if any. */
export const REQUEST_THREAD = 'requestThread'
/**
 * Each thread's service. It takes the thread, and then the key of an actor and its reason. Without a key, all are gone.
 */
export const ACTORS_GONE = 'actorsGone'

/** 'work' needs the thread. A 'stop' does not, and 'other' frames only need to know if their actor is gone. */
export type ThreadRequest = 'work' | 'stop' | 'other'

/** What the requests use of their thread. */
export interface RequestingThread {
  readonly peers: Peers
  readonly asks: OpenAsks
  serve(name: string, service: Service): void
  notify(thread: number, name: string, ...args: unknown[]): void
  received(from: Peer, frame: Frame): void
}

/** One for each thread that has sent to a pool's thread which was not running. */
export class ThreadRequests {
  readonly #thread: RequestingThread
  readonly #main: number
  /** What has been requested. A peer stands for one start of a thread. */
  readonly #sent = new WeakMap<Peer, Set<string>>()

  constructor(thread: RequestingThread, main: number) {
    this.#thread = thread
    this.#main = main
    thread.serve(ACTORS_GONE, (_, index: number, key?: string, reason?: StopReason['type']) =>
      this.gone(index, key, reason),
    )
  }

  /** A frame waits for the next start of a pool's thread. */
  waits(peer: Peer, frame: Frame): void {
    this.request(peer, requestOf(frame), actorKeyOf(frame))
  }

  request(peer: Peer, request: ThreadRequest, key: string | undefined): void {
    const sent = this.#sent.get(peer) ?? new Set()
    if (sent.size === sent.add(`${request} ${key}`).size) return
    this.#sent.set(peer, sent)
    this.#thread.notify(this.#main, REQUEST_THREAD, peer.index, request, key)
    // The sender may go on for long without leaving its turn.
    this.#thread.peers.flush()
  }

  /** Answers the waiting frames as a thread would that does not have their actors. */
  gone(index: number, key?: string, reason?: StopReason['type']): void {
    const thread = this.#thread
    const peer = thread.peers.at(index)
    this.#sent.delete(peer)
    const isGone = (frame: Frame): boolean => key === undefined || actorKeyOf(frame) === key
    for (const frame of thread.peers.takeWaiting(index, isGone)) {
      discardIn(frame)
      // A published message has no subscriber there, and so loses nothing.
      if (frame[0] === MESSAGE && frame[1].startsWith(BROADCAST))
        thread.received(peer, [CREDIT, frame[2], 1])
      else if (frame[0] === MESSAGE && frame[5] !== STOP)
        thread.received(peer, [DROPPED, frame[2], frame[3], frame[5], STOPPED])
      if (frame[0] === WATCH)
        thread.received(peer, [TERMINATED, frame[1], reason, false, undefined])
      const call = frame[0] === CALL ? thread.asks.take(frame[1]) : undefined
      call?.reject(deathError(call, 'its pool has stopped'))
    }
  }
}

function requestOf(frame: Frame): ThreadRequest {
  if (frame[0] === MESSAGE) return frame[5] === STOP ? 'stop' : 'work'
  return frame[0] === CALL && frame[1] !== 0 ? 'work' : 'other'
}
