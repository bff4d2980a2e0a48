// The tables of the benchmark `features`, in which each load has a small and a large input.
import { table } from '../markdown.ts'
import type { StoredRun } from './stored-run.ts'

/** Each format's name in the benchmark, its label, and its library. */
const FORMATS = [
  ['avro', 'Avro', 'avsc'],
  ['protobuf', 'Protobuf', 'protobufjs'],
  ['json', 'a JSON Schema', 'ajv and `JSON`'],
] as const

const VERBS = { produce: 'Produce', consume: 'Consume', encode: 'Encode', decode: 'Decode' }

/** The labels of a load's inputs, by their sizes in the benchmark. */
type Inputs = Readonly<Record<number, string>>

const LINES: Inputs = { 1000: '1,000 lines', 500000: '500,000 lines' }
const STATES: Inputs = { 1: 'A state of 100 bytes', 140: 'A state of 10 kB' }
const LONG_CALLS: Inputs = { 1: 'A state of 100 bytes, 60,000 calls' }
const LONG_RECORDS: Inputs = {
  1: 'A state of 100 bytes, 300,000 records',
  140: 'A state of 10 kB, 300,000 records',
}

const LOADS: readonly (readonly [name: string, label: string, other: string, inputs: Inputs])[] = [
  ['consume-lines', '`consume` into a pipe', 'kcat', LINES],
  ['produce-lines', '`produce` from a pipe', 'kcat', LINES],
  ['entity-write', "An entity's write", 'its floor', STATES],
  ['entity-write-long', "An entity's write", 'its floor', LONG_CALLS],
  ['entity-read', "An entity's `readOnly` call", 'its floor', STATES],
  ['entity-read-long', "An entity's `readOnly` call", 'its floor', LONG_CALLS],
  ['processor', "A processor's record", 'its floor', STATES],
  ['processor-long', "A processor's record", 'its floor', LONG_RECORDS],
  [
    'durable-events',
    "A durable actor's event",
    'a plain send',
    { 2000: '2,000 events', 20000: '20,000 events' },
  ],
  [
    'durable-spawns',
    "A durable actor's spawn",
    'a new entity',
    { 300: '300 actors', 3000: '3,000 actors' },
  ],
  [
    'results',
    'A result of a stream',
    '`postMessage`',
    { 10: '10 results', 100000: '100,000 results' },
  ],
]

export function schemas(run: StoredRun): string {
  const rows = Object.entries(VERBS).flatMap(([verb, label]) =>
    FORMATS.map(([format, formatLabel, library]) => [
      `${label} with ${formatLabel}`,
      run.figure(`${verb}-${format} 4 actorlog`),
      otherOf(verb, format, library),
      ...[4, 200].map((size) => run.ratioWithRange(`${verb}-${format} ${size}`)),
    ]),
  )
  return table(['Load', 'actorlog, 350 bytes', 'Against', 'Ratio, 350 bytes', 'Ratio, 14 kB'], rows)
}

function otherOf(verb: string, format: string, library: string): string {
  if (verb === 'produce' || verb === 'consume') return 'kafkajs'
  // Neither side validates JSON when it reads.
  return verb === 'decode' && format === 'json' ? '`JSON.parse`' : library
}

export function features(run: StoredRun): string {
  // A stored run may be older than the long loads.
  const stored = LOADS.filter(([name]) => !name.endsWith('-long') || run.has(`${name} 1 actorlog`))
  const rows = stored.flatMap(([name, label, other, inputs]) =>
    Object.entries(inputs).map(([size, input]) => [
      label,
      input,
      run.figure(`${name} ${size} actorlog`),
      other,
      run.ratioWithRange(`${name} ${size}`),
    ]),
  )
  return table(['Load', 'Input', 'actorlog', 'Against', 'Ratio'], rows)
}
