// The CPU time of all threads for a broadcast beside tells to the same actors, for a message by key beside one to a
// spawned actor, and for a child on another thread beside one on its parent's. Each round checks what was heard.
//
//   node bench/dist/keys.bench.js [--actors 5000] [--messages 40] [--rounds 7]

import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import type { Ref } from 'actorlog/actors'
import { bench, type Figure } from './bench.ts'
import { actors, type Listener, listener, news } from './keys-actors.ts'
import { wholeNumber } from './whole-number.ts'

const { values } = parseArgs({
  options: {
    actors: { type: 'string', default: '5000' },
    messages: { type: 'string', default: '40' },
    rounds: { type: 'string', default: '7' },
  },
})
const count = wholeNumber('actors', values.actors)
const messages = wholeNumber('messages', values.messages)
const VALUES = {
  text: 'a bid of 120 for lot 17',
  object: { lot: 17, bid: 120, who: { name: 'ada', city: 'Leeds' } },
  '2 kB': { rows: Array.from({ length: 80 }, (_, at) => ({ lot: at, who: `user ${at}` })) },
}

await using system = await actors.System.start({ workers: 2, askTimeout: Number.POSITIVE_INFINITY })
const keys = Array.from({ length: count }, (_, at) => `key ${at}`)
const spawned = await Promise.all(keys.map((_, at) => system.spawn(listener, `${at}`)))
await Promise.all(spawned.map((ref) => ref.ask.join()))
const byKey = keys.map((key) => system.actor(listener, key))

/** In µs of CPU time for each of `units`. */
async function cpuTimeOf(units: number, work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage()
  await work()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / units
}

async function heardBy(refs: readonly Ref<Listener>[]): Promise<number> {
  const counts = await Promise.all(refs.map((ref) => ref.ask.heard()))
  return counts.reduce((sum, each) => sum + each)
}

/** Each message goes to all of `refs`, and is handled by them all before the next one is sent. */
function toAll(refs: readonly Ref<Listener>[], send: () => unknown): Figure {
  const round = async (): Promise<number> => {
    const heard = await heardBy(refs)
    const last = refs.slice(-8)
    const time = await cpuTimeOf(messages * count, async () => {
      for (let sent = 0; sent < messages; sent++) {
        await send()
        await heardBy(last)
      }
    })
    assert((await heardBy(refs)) === heard + messages * count, 'each actor has heard each message')
    return time
  }
  return { unit: 'µs', round }
}

const figures: Record<string, Figure> = {}
const ratios: Record<string, [string, string]> = {}
function compare(name: string, figure: Figure, otherName: string, other: Figure): void {
  Object.assign(figures, { [name]: figure, [otherName]: other })
  ratios[name] = [name, otherName]
}

const tells = (value: unknown): Figure =>
  toAll(spawned, () => spawned.forEach((ref) => void ref.tell.hear(value)))
for (const [name, value] of Object.entries(VALUES)) {
  const published = toAll(spawned, () => system.publish(news).hear(value))
  compare(`broadcast, ${name}`, published, `tells, ${name}`, tells(value))
}
compare(
  'tell by key, with its look-up',
  toAll(byKey, () =>
    keys.forEach((key) => void system.actor(listener, key).tell.hear(VALUES.text)),
  ),
  'tell to a spawned actor',
  tells(VALUES.text),
)
const asks = (refOf: (at: number) => Ref<Listener> | undefined): Figure => ({
  unit: 'µs',
  round: () =>
    cpuTimeOf(count, async () => {
      for (let at = 0; at < count; at++) await refOf(at)?.ask.heard()
    }),
})
compare(
  'awaited ask by key',
  asks((at) => system.actor(listener, keys[at] ?? '')),
  'awaited ask to a spawned actor',
  asks((at) => spawned[at]),
)
const parent = await system.spawn(listener, 'parent', { worker: 1 })
const children = (worker: number): Figure => ({
  unit: 'µs',
  round: () => cpuTimeOf(count, () => parent.ask.spawnAndStop(count, worker)),
})
compare('child on another thread', children(2), "child on its parent's thread", children(1))

await bench({ name: 'keys', rounds: wholeNumber('rounds', values.rounds), figures, ratios })
