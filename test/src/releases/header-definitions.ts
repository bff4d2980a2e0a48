// The durable actor and the processors of `headers.tar.gz`, whose records have a time or a key in a header.
import { codec, type Topic, topic } from 'actorlog'
import {
  type ActorDefinition,
  actor,
  type ProcessorDefinition,
  processor,
  RefusalError,
} from 'actorlog/actors'

/** The timestamps of the readings. They are far older than the retention of `copies`, while the release writes. */
export const READ_AT: readonly number[] = [Date.UTC(2024, 4, 1), Date.UTC(2024, 4, 2)]

const textTopic = (name: string): Topic<string, string> =>
  topic(name, { key: codec.string, value: codec.string })

export const READINGS: Topic<string, string> = textTopic('readings')
export const COPIES: Topic<string, string> = textTopic('copies')

/** Its `apply` reads the clocks, so each of its events has the header `time`. */
export const stamper: ActorDefinition<{ stamp(): void; get(): number[][] }> = actor('stamper', {
  journal: 'stamps',
  state: () => ({ times: [] as number[][] }),
  apply: (state) => void state.times.push([Date.now(), Temporal.Now.instant().epochMilliseconds]),
  on: {
    stamp(): void {
      this.persist('stamped')
    },
    get: (state) => state.times,
  },
})

/** Its outputs get the present as their timestamp, and the header `actorlog.timestamp`. */
export const copier: ProcessorDefinition = processor('copier', {
  input: READINGS,
  process(_, { key, value }) {
    this.send(COPIES, { key, value })
  },
})

/** Only the test runs it, as the next processor of the chain. */
export const follower: ProcessorDefinition = processor('follower', {
  input: COPIES,
  state: () => ({ times: [] as number[] }),
  process: (state, { timestamp }) => void state.times.push(timestamp.getTime()),
})

/** While `isWriting`, each record becomes a dead letter with the header `dead-letter.key`. */
export function sorterOf(isWriting: boolean): ProcessorDefinition {
  return processor('sorter', {
    input: textTopic('parcels'),
    keyBy: ({ value }) => value,
    state: () => ({ count: 0 }),
    process(state) {
      if (isWriting) throw new RefusalError('closed')
      state.count++
    },
  })
}
