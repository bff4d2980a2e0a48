// The processor of one job. The job is in this module's URL, so each job gets its own instance of the module.

import type { System } from 'actorlog/actors'
import { exportUrl } from './checkout-export.ts'
import { JOIN_MS, type Job, WINDOW_MS } from './processor-loads.ts'

const query = new URL(import.meta.url).searchParams
const { load, name, inputs, output }: Job = JSON.parse(query.get('job') ?? '')
const library = query.get('library') ?? ''
const { codec, topic }: typeof import('actorlog') = await import(exportUrl(library, 'actorlog'))
const { processor }: typeof import('actorlog/actors') = await import(
  exportUrl(library, 'actorlog/actors')
)

const text = (name: string) => topic(name, { key: codec.string, value: codec.string })
const json = (name: string) =>
  topic(name, {
    key: codec.string,
    value: codec.json<Record<'price' | 'count' | 'total', number>>(),
  })
const [input, results, orders] = [text(`${inputs}-input`), text(output), json(output)]
// Compaction would remove records of the changelog before they are counted.
const topics = { changelog: { 'min.compaction.lag.ms': 3_600_000 } }
const common = { module: import.meta.url, topics }

const count = (hasNewKey: boolean) =>
  processor(name, {
    ...common,
    input,
    ...(hasNewKey && {
      keyBy: ({ value }: { value: string }) => value.slice(0, value.indexOf(' ')),
    }),
    window: { size: WINDOW_MS },
    state: () => ({ n: 0 }),
    process: (state) => state.n++,
    closed({ n }, { key, start }) {
      this.send(results, { key: `${key}@${start}`, value: `${n}` })
    },
  })

const definitions = {
  'by-key': () => count(false),
  'by-new-key': () => count(true),
  map: () =>
    processor(name, {
      ...common,
      input,
      process(_, { key, value }) {
        this.send(results, { key, value: value.toUpperCase() })
      },
    }),
  'not-ascii': () =>
    processor(name, {
      ...common,
      input: text(`${inputs}-not-ascii`),
      process(_, { key, value }) {
        this.send(results, { key, value: `${value} für ${key}` })
      },
    }),
  json: () =>
    processor(name, {
      ...common,
      input: json(`${inputs}-json`),
      process(_, { key, value }) {
        value.total = value.price * value.count
        this.send(orders, { key, value })
      },
    }),
  lookup: () =>
    processor(name, {
      ...common,
      input,
      tables: { names: text(`${inputs}-table`) },
      process(_, { key, value }) {
        this.send(results, { key, value: `${value} ${this.tables.names.get(key)}` })
      },
    }),
  join: () =>
    processor(name, {
      ...common,
      input: [text(`${inputs}-left`), text(`${inputs}-right`)],
      window: { within: JOIN_MS },
      join({ key, value }, right) {
        this.send(results, { key, value: `${value} ${right.value}` })
      },
    }),
}

export const definition: Parameters<System['run']>[0] = definitions[load]()
