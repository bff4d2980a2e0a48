// What a parent's thread and the thread of its child say to each other.
//
//   parent's thread ──▶ child's thread   spawnChild, spawnSibling, startChild, endChild, resumeChild, killChild,
//                                        descendantsEnded, abortSignals, killIfStuck
//   child's thread ──▶ parent's thread   childFailed, childEscalated, childUnloadable, childHasHooks
//   any thread ──▶ parent's thread       childStops
//
// The parent's thread hears of the child's end by an ordinary watch.
import type { Millis } from '@actorlog/io-interfaces'
import type { Address, DefinitionSource } from '../../api/address.ts'
import type { Settings } from '../../api/options.ts'
import type { StopReason } from '../../api/stop-reason.ts'
import type { HasRun } from '../../definitions/extension.ts'
import type { Packed } from '../../values/packed.ts'
import type { RefTable } from '../../values/thread-ref.ts'
import { packThrown, type Thrown, unpackThrown } from '../../values/thrown.ts'

/** A child, as its thread is told to spawn it. */
export interface ChildOrder extends DefinitionSource {
  readonly key: string
  readonly address: Address
  readonly settings: Settings
  readonly input: Packed
  readonly parent: Address
  /** What the ids of its ancestors add to the id of its journal. */
  readonly path: string
  /** Whether the parent's `strategy` restarts siblings together. */
  readonly hasStrategy: boolean
  /** Tells it from a child with the same key that an earlier start of its parent's thread has spawned. */
  readonly spawnedAt: Millis
  /** With 'yes', its thread has died, and it waits for `startChild`. */
  readonly hasRun: HasRun
}

/** A `StopReason` that can be sent. */
export interface SentReason {
  readonly type: StopReason['type']
  readonly error?: Thrown
}

export function packReason(reason: StopReason, refs: RefTable): SentReason {
  const { type } = reason
  return 'error' in reason ? { type, error: packThrown(reason.error, refs) } : { type }
}

export function unpackReason({ type, error }: SentReason, refs: RefTable): StopReason {
  return error === undefined ? { type } : { type, error: unpackThrown(error, refs) }
}
