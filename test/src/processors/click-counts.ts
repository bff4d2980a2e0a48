// The processor under test: clicks per page and second. It reports late clicks too, so every click is in one output.
import { codec, type Topic, topic } from 'actorlog'
import { type ProcessorDefinition, processor } from 'actorlog/actors'

export const PARTITIONS = 4
export const WINDOW_MS = 1000
export const GRACE_MS = 300

export const clicks: Topic<string, { id: number; at: number }> = topic('clicks', {
  key: codec.string,
  value: codec.json<{ id: number; at: number }>(),
  partitions: PARTITIONS,
})

/** Keys are `page@start` with a count, or `late id` with 1. */
export const totals: Topic<string, number> = topic('totals', {
  key: codec.string,
  value: codec.json<number>(),
  partitions: 2,
})

export const clickCounts: ProcessorDefinition = processor('click-counts', {
  module: import.meta.url,
  input: clicks,
  window: { size: WINDOW_MS, grace: GRACE_MS },
  timestamp: ({ value }) => value.at,
  // The least that Apache Kafka allows.
  sessionTimeout: '6s',
  state: () => ({ count: 0 }),
  process: (state) => state.count++,
  closed(state, { key, start }) {
    this.send(totals, { key: `${key}@${start}`, value: state.count })
  },
  late({ value }) {
    this.send(totals, { key: `late ${value.id}`, value: 1 })
  },
})
