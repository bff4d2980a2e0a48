// C85: the state of a durable actor is the fold of its acknowledged events. Here that state is the list of its events.
import type { FaultSpan } from '@actorlog/simulator-checkers/checkers'
import type { LibraryChecker, Violation } from '../library-workload.ts'
import { repeatedRequest } from './excuses.ts'

export const durableState: LibraryChecker = {
  id: 'C85',
  name: 'durable-state',
  promise:
    'a durable actor keeps every acknowledged event, once and in order, and none that was refused',
}

/** An ask that writes events, or the first read of an instance. */
export interface Ask {
  readonly actor: string
  /** Empty for a read. */
  readonly events: readonly string[]
  /** For a read: when the instance was spawned. */
  readonly calledAtUs: number
  endedAtUs?: number
  /** The state in the reply. */
  state?: readonly string[]
  /** The error says that its events were not written. */
  isRefused?: boolean
}

/** The asks of one actor, and what they are compared with. */
export interface ActorEvidence {
  readonly actor: string
  readonly asks: readonly Ask[]
  /** Recovered after everything else has ended; undefined if it was refused. */
  readonly final: readonly string[] | undefined
  /** The committed events of the journal; undefined where it holds states, or was deleted. */
  readonly journal: readonly string[] | undefined
  readonly faultSpans: readonly FaultSpan[]
}

export function checkActor(evidence: ActorEvidence): readonly Violation[] {
  const { actor, asks, final, journal, faultSpans } = evidence
  const found = (what: string, ask: Ask | undefined, excuse?: string): Violation[] => {
    const atUs = ask?.endedAtUs ?? 0
    return [{ checker: durableState, sentence: `actor ${actor} ${what}`, atUs, excuse }]
  }
  const replies = asks.flatMap((ask) => (ask.state ? [{ ask, state: ask.state }] : []))
  const longest = replies.map(({ state }) => state).sort((a, b) => b.length - a.length)[0] ?? []
  const last = final ?? longest
  for (const { ask, state } of replies) {
    const lost = asks
      .filter((other) => other === ask || (other.state && (other.endedAtUs ?? 0) < ask.calledAtUs))
      .flatMap(({ events }) => events)
      .find((event) => !state.includes(event))
    if (lost !== undefined) return found(`replied without its acknowledged event ${lost}`, ask)
    const at = state.findIndex((event, index) => last[index] !== event)
    if (at >= 0) {
      const what = `replied with ${state[at]} as event ${at + 1}, but a later state has ${last[at] ?? 'none'}`
      return found(what, ask)
    }
  }
  for (const ask of asks) {
    const kept = last.filter((event) => ask.events.includes(event))
    if (kept.length === 0) continue
    if (ask.isRefused)
      return found(`has ${kept[0]}, which was refused`, ask, repeatedRequest(faultSpans, ask))
    if (kept.join() !== ask.events.join())
      return found(`has ${kept.join()} of a message that wrote ${ask.events.join()}`, ask)
  }
  if (final === undefined || journal === undefined || final.join() === journal.join()) return []
  const what = `recovered ${final.length} events, which are not the ${journal.length} committed in its journal`
  return found(what, asks.at(-1))
}
