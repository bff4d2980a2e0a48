// Which spawn of a durable actor owns its journal. Fencing cannot say: a coordinator also fences a producer whose
// transaction has timed out, and an old instance that recovers would fence the newer one. So each spawn writes a claim
// before it first fences, and from then on fences only while its claim is the latest.
//
// An older system can take a durable child back, though no event is lost. That happens if compaction has removed the
// older claim, and the parent then spawns the child again after its thread has died: this counts as a new spawn. The
// same holds for an actor by key that starts again.
import type { Client } from '@actorlog/client'
import type { JournalOwner } from '@actorlog/runtime/actors'
import { readValues, type ValuePlace, writeValue } from './single-values.ts'

/** The claim of one spawn. */
export class Ownership {
  readonly #token: string
  /** How the tokens of this system begin. */
  readonly #prefix: string
  #hasClaimed: JournalOwner['hasRun']
  /** Where this thread has written the claim; no later one lies before it. */
  #written: { readonly topicId: string; readonly offset: bigint } | undefined

  constructor(systemId: string, key: string, hasClaimed: JournalOwner['hasRun']) {
    this.#token = JSON.stringify([systemId, key])
    this.#prefix = `[${JSON.stringify(systemId)},`
    this.#hasClaimed = hasClaimed
  }

  /** Whether a claim is that of another spawn. */
  isForeign(claim: string | undefined): boolean {
    return claim !== undefined && claim !== this.#token
  }

  /** Within one system, an earlier spawn has ended before the next begins. */
  isOfOtherSystem(claim: string | undefined): boolean {
    return claim !== undefined && !claim.startsWith(this.#prefix)
  }

  /** Claims the journal the first time; afterwards, finds out whether the claim still holds. */
  async holds(client: Client, place: ValuePlace, topicId: string): Promise<boolean> {
    if (this.#hasClaimed !== 'no') {
      const from = this.#written?.topicId === topicId ? this.#written.offset : 0n
      let latest: string | undefined
      await readValues(client, place, from, (claim) => {
        latest = claim
        if (claim === this.#token) this.#hasClaimed = 'yes'
      })
      if (this.#hasClaimed === 'yes') return !this.isForeign(latest)
    }
    this.#written = { topicId, offset: await writeValue(client, place, this.#token) }
    this.#hasClaimed = 'yes'
    return true
  }
}
