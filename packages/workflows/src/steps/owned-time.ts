// For how long after a commit has begun its owner is taken to have the partition still. Pure.
import { HEARTBEAT_MS_MAX } from '@actorlog/stateful-engine/program'

const OWNED_MS = 1000

/** On a slow link it is longer by the time of two commits, but ends before the partition could move. */
export function ownedMs(commitMs: number, sessionMs: number): number {
  // The session counts from the last heartbeat. That may be older than the commit by its interval and a round trip.
  const leftMs = Math.min(sessionMs / 2, sessionMs - HEARTBEAT_MS_MAX - commitMs)
  return Math.min(OWNED_MS + 2 * commitMs, Math.max(OWNED_MS, leftMs))
}
