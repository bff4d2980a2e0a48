// Plain actors beside Erlang's processes and nact: four loads of the Savina suite (Imam and Sarkar, 2014), awaited
// asks, spawning, an idle actor's memory, and Skynet. `actorlog` and Erlang have two threads, and nact has one.
// `placed` has two as well, and spawns the partners of a load `near` each other.
//
//   node bench/dist/savina.bench.js [--only ping-pong,skynet] [--rounds 5] [--peers erlang,nact] [--beside CHECKOUT]
//     [--actors 20000] [--leaves 100000]
//
// `--beside` adds the library of another built checkout, on one thread and on two. `--peers=` leaves out both peers.
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { MB_PER_MIB } from './processes.ts'
import { BRANCHES, type Measured } from './savina/loads.ts'
import {
  erlang,
  nact,
  type Peer,
  runOnce,
  type SideProcess,
  startActorlog,
} from './savina/sides.ts'
import { wholeNumber } from './whole-number.ts'

interface Load {
  readonly size: number
  readonly unit: string
  /** How many of the unit a run makes, if not `size`. */
  readonly count?: number
  /** It fills the heap, so each round has a new process. */
  readonly spawns?: boolean
  /** Only one of its actors has work at a time, so they lose nothing by sharing a thread. */
  readonly takesTurns?: boolean
}

const { values } = parseArgs({
  options: {
    actors: { type: 'string', default: '20000' },
    beside: { type: 'string' },
    leaves: { type: 'string', default: '100000' },
    only: { type: 'string' },
    peers: { type: 'string' },
    rounds: { type: 'string', default: '5' },
  },
})
if (!/^10+$/.test(values.leaves))
  throw new Error(`--leaves takes a power of ten, not '${values.leaves}'`)
const leaves = Number(values.leaves)
const rounds = wholeNumber('rounds', values.rounds)

const LOADS: Readonly<Record<string, Load>> = {
  'ping-pong': { size: 80_000, unit: 'messages/s', takesTurns: true },
  'thread-ring': { size: 100_000, unit: 'messages/s', takesTurns: true },
  counting: { size: 1_000_000, unit: 'messages/s' },
  'fork-join': { size: 600_000, unit: 'messages/s' },
  asks: { size: 30_000, unit: 'asks/s', takesTurns: true },
  spawning: { size: wholeNumber('actors', values.actors), unit: 'actors/s', spawns: true },
  skynet: {
    size: leaves,
    unit: 'actors/s',
    count: (BRANCHES * (leaves - 1)) / (BRANCHES - 1),
    spawns: true,
  },
}
const PEERS: Readonly<Record<string, () => Peer | undefined>> = { erlang, nact }
const COMPARED = {
  actorlog: ['erlang', 'nact', 'beside'],
  placed: ['erlang', 'nact', 'actorlog'],
  'one thread': ['erlang', 'nact', 'beside, one thread'],
}

/** The entries that the option lists; all, without the option. */
function chosen<Value>(
  option: 'only' | 'peers',
  all: Readonly<Record<string, Value>>,
): [string, Value][] {
  const known = Object.keys(all)
  const names = values[option]?.split(',').filter(Boolean) ?? known
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined)
    throw new Error(`--${option} takes ${known.join(', ')}, not ${unknown}`)
  return Object.entries(all).filter(([name]) => names.includes(name))
}

/** With a worker, each spawn of the system would cross to a second thread. */
function startOneThread({ spawns }: Load, checkout?: string): SideProcess {
  return startActorlog(spawns ? 0 : 1, checkout)
}

const loads = chosen('only', LOADS)
const sides: Record<string, (load: Load) => SideProcess> = {
  actorlog: () => startActorlog(2),
  placed: () => startActorlog(2),
  'one thread': startOneThread,
}
if (values.beside !== undefined) {
  sides['beside'] = () => startActorlog(2, values.beside)
  sides['beside, one thread'] = (load) => startOneThread(load, values.beside)
}
const packages: string[] = []
for (const [name, prepare] of chosen('peers', PEERS)) {
  const peer = prepare()
  if (peer === undefined) continue
  sides[name] = peer.start
  packages.push(peer.version)
}

const warm = new Map<string, SideProcess>()
const figures: Record<string, Figure> = {}
for (const [name, load] of loads)
  for (const [label, start] of Object.entries(sides)) {
    const { size, unit, count = size, spawns, takesTurns } = load
    if (label === 'placed' && !takesTurns) continue
    const work = label === 'placed' ? `${name}-placed` : name
    const kept = spawns ? undefined : (warm.get(label) ?? start(load))
    if (kept !== undefined) {
      warm.set(label, kept)
      await kept.run(work, size)
    }
    let last: Measured = {}
    const round = async (): Promise<number> => {
      last = await (kept?.run(work, size) ?? runOnce(start(load), work, size))
      return (1000 * count) / Number(last['ms'])
    }
    figures[`${name} ${label}`] = { unit, round }
    if (name === 'spawning')
      figures[`memory ${label}`] = { unit: 'bytes', round: () => Number(last['bytes']) }
    if (name === 'skynet' && !Object.hasOwn(PEERS, label))
      figures[`peak ${label}`] = { unit: 'MB', round: () => Number(last['peakMib']) * MB_PER_MIB }
  }

const ratios: Record<string, [string, string]> = {}
for (const name of [...Object.keys(LOADS), 'memory', 'peak'])
  for (const [own, others] of Object.entries(COMPARED))
    for (const other of others)
      ratios[`${name} ${own} / ${other}`] = [`${name} ${own}`, `${name} ${other}`]

await bench({ name: 'savina', warmUpRounds: 0, rounds, figures, ratios, details: { packages } })
for (const side of warm.values()) await side[Symbol.asyncDispose]()
