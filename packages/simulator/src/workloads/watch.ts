// Watchers repeatedly ask brokers for metadata and leaders for offsets: the answers must agree with each other, and
// with what writers and readers have seen.

import type { Dialect } from '@actorlog/chaos/clients'
import type { JsonFields } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import { Lives } from '../clients/lives.ts'
import { Watcher } from '../clients/watcher.ts'
import { DIALECTS } from './choices.ts'
import { partitionsOf } from './load.ts'
import { Pace } from './pace.ts'
import type { RunningWorkload, Stage, WorkloadKind } from './workload.ts'

/** The parameters of the watchers. */
export interface WatchParams extends JsonFields {
  readonly watchers: number
  /** Requests of each watcher per second of virtual time. */
  readonly rate: number
  readonly dialect: Dialect
}

const MS_PER_SECOND = 1000
const [LATEST, EARLIEST, NEWEST] = [-1, -2, -3]
const RECENT_OPERATIONS = 30
/** Older than all records. */
const LONG_AGO = 0
/** One in this many searches by time uses it. */
const LONG_AGO_ONE_OF = 3
/** One in this many offset requests is followed by one for the end of an epoch. */
const EPOCHS_ONE_OF = 3

/** Runs the watchers. */
export const watch: WorkloadKind<WatchParams> = {
  name: 'watch',
  summary: 'clients ask every broker for metadata, and leaders for offsets: the ends, and by time',
  params: {
    watchers: { type: 'number', min: 1, max: 3, mild: 1 },
    rate: { type: 'number', min: 0.5, max: 20, mild: 1 },
    dialect: DIALECTS,
  },
  calls: { often: [], seldom: ['ListOffsets', 'OffsetForLeaderEpoch'] },
  start: (stage, plan) => new Watch(stage, plan.id, plan.params),
}

class Watch implements RunningWorkload {
  readonly #stage: Stage
  readonly #watchers: readonly Lives<Watcher>[]
  readonly #questions: Pace

  constructor(stage: Stage, id: string, params: WatchParams) {
    this.#stage = stage
    this.#watchers = Array.from(
      { length: params.watchers },
      () => new Lives(stage, params.dialect, (parts) => new Watcher(parts, stage.history, id)),
    )
    this.#questions = new Pace(stage, {
      key: 'op',
      gapMs: MS_PER_SECOND / (params.rate * params.watchers),
      act: (random, ordinal) => {
        const watcher = this.#watchers[ordinal % this.#watchers.length]?.client
        if (watcher !== undefined && stage.wants(ordinal)) this.#ask(watcher, random, ordinal)
      },
    })
  }

  calm(): void {}

  hold(): void {
    this.#questions.hold()
  }

  unsettled(): readonly string[] {
    return []
  }

  close(): void {
    this.hold()
    for (const each of this.#watchers) each.close()
  }

  /** The time of a send, usually a recent one: an off-by-one error in a search shows at such times, and at the end. */
  #timeOfSend(random: Random): number {
    const { operations } = this.#stage.history
    const among = random.below(3) === 0 ? operations.length : RECENT_OPERATIONS
    const one = operations.at(-1 - random.below(among + 1))
    return one?.f === 'send' && one.timestamp >= 0 ? one.timestamp : LATEST
  }

  #ask(watcher: Watcher, random: Random, ordinal: number): void {
    const sort = random.below(5)
    if (sort === 0) return watcher.askMetadata(1 + random.below(this.#stage.brokers))
    const places = partitionsOf(this.#stage)
    const place = places[random.below(places.length)]
    const isolation = random.below(3) === 0 ? 'committed' : 'uncommitted'
    // Usually the end, where brokers are most likely to be wrong.
    const end = sort === 1 ? (ordinal % 2 === 0 ? EARLIEST : NEWEST) : LATEST
    const since = sort === 2 ? this.#timeOfSend(random) : end
    const timestamp = sort === 2 && ordinal % LONG_AGO_ONE_OF === 0 ? LONG_AGO : since
    if (place === undefined) return
    watcher.askOffset({ ...place, isolation, timestamp })
    if (ordinal % EPOCHS_ONE_OF === 0) watcher.askEpochEnd(place, random)
  }
}
