// Whether the threads of a closing system still have work. Once a step has run out of time, some work may never end.
// That work is *stuck*, and must not use up the time of the later steps.
import type { Millis } from '@actorlog/io-interfaces'
import type { Target } from '../../api/address.ts'
import type { Cell } from '../../life/cell.ts'
import type { Host } from '../../life/host.ts'

/** What one thread has to do. */
export interface Activity {
  /** Whether its actors that are not stuck have no work. */
  readonly isIdle: boolean
  /** The keys of its stuck actors. */
  readonly stuck: readonly string[]
  /** For each actor or pool that has not finished a message of this thread. */
  readonly receivers: readonly (readonly Target[])[]
  /** It changes whenever the thread sends. */
  readonly sent: number
}

export function activityOf(host: Host, timedOutAt: Millis | undefined): Activity {
  const { channels } = host.endpoint
  const { sent } = channels
  if (timedOutAt === undefined) return { isIdle: host.isIdle, stuck: [], receivers: [], sent }
  const busy = [...host.actors.values()].filter(({ isIdle }) => !isIdle)
  const stuck = busy.filter((actor) => isStuck(actor, timedOutAt)).map(({ parts }) => parts.key)
  return { isIdle: stuck.length === busy.length, stuck, receivers: channels.receivers, sent }
}

/** `blocked` has the threads that give no answer. */
export function areIdle(threads: readonly Activity[], blocked: ReadonlySet<number>): boolean {
  const stuck = new Set(threads.flatMap((it) => it.stuck))
  const mayNeverAnswer = ({ worker, key }: Target): boolean => blocked.has(worker) || stuck.has(key)
  return threads.every(
    ({ isIdle, receivers }) => isIdle && receivers.every((it) => it.some(mayNeverAnswer)),
  )
}

function isStuck({ lastTakenAt, phase, aside }: Cell, timedOutAt: Millis): boolean {
  return lastTakenAt < timedOutAt && (phase !== 'idle' || aside?.isAtWork === true)
}
