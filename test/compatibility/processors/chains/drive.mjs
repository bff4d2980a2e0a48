// Writes the input of one chain in real time, and stops and starts its processors meanwhile.
import { setTimeout as pause } from 'node:timers/promises'
import { KEYS, PAD, PAD_MS, randomOf, SPAN_MS } from './generate.mjs'
import { IDLE_MS, processorOf } from './stages.mjs'
import { until } from './topics.mjs'

const TICK_MS = 200
/** Each window of a chain keeps the last round open. */
const PAD_ROUNDS = 5
const START_MS = 30_000

/** Resolves with the running jobs when all is written. Each record of a source gets its `partition`. */
export async function drive(chain, { cluster, system, results, base }) {
  const { sources, stages } = chain
  const below = randomOf(~chain.seed)
  const producer = cluster.producer()
  async function write({ name, hasTimestamps }, records) {
    if (records.length === 0) return
    const written = await producer.sendBatch(
      name,
      records.map(({ id, key, time }) => ({
        key,
        value: `${id}@${base + time}`,
        ...(hasTimestamps && { timestamp: base + time }),
      })),
    )
    for (const [at, record] of records.entries()) record.partition = written.at(at).partition
  }
  function pad(source, first) {
    const times = Array.from({ length: PAD_ROUNDS }, (_, at) => (first + at) * PAD_MS - 1)
    return write(
      source,
      times.flatMap((time) => KEYS.map((key) => ({ id: PAD, key, time }))),
    )
  }

  const definitions = stages.map(processorOf)
  const jobs = await Promise.all(definitions.map((each) => system.run(each)))
  // The manual: a processor with two sources learns of an earlier one only from its first record.
  if (stages.some(({ inputs, table }) => inputs.length > 1 || table)) {
    await Promise.all(sources.map((source) => pad(source, -PAD_ROUNDS)))
    const read = stages.slice(0, -1)
    const hasAllKeys = ({ name }) =>
      new Set(results.of(name).map((it) => it.key)).size === KEYS.length
    if (!(await until(() => read.every(hasAllKeys), START_MS)))
      chain.findings.push('The records before the input do not get through.')
  }

  async function writeAll() {
    const tables = sources.filter(({ lead }) => lead !== undefined)
    const streams = sources.filter(({ lead }) => lead === undefined)
    const unwritten = new Map(sources.map((it) => [it, [...it.records]]))
    const writeUpTo = (time) => async (source) => {
      const records = unwritten.get(source)
      const limit = source.lead === 'all' ? SPAN_MS : time + (source.lead ?? 0)
      await write(source, records.splice(0, records.findLastIndex((it) => it.arrival <= limit) + 1))
      if (time === (source.lead === 'all' ? 0 : SPAN_MS + TICK_MS)) await pad(source, 2)
    }
    for (let time = 0; time <= SPAN_MS + TICK_MS; time += TICK_MS) {
      await Promise.all(tables.map(writeUpTo(time)))
      await Promise.all(streams.map(writeUpTo(time)))
      await pause(TICK_MS)
    }
  }
  async function restart(definition, at) {
    for (let time = below(3) === 0 ? 0 : below(SPAN_MS), last = 0; time < SPAN_MS;) {
      const downMs = below(2) === 0 ? below(IDLE_MS) : below(5 * IDLE_MS)
      await pause(time - last)
      await jobs[at].close()
      await pause(downMs)
      jobs[at] = await system.run(definition)
      chain.restarts++
      last = time + downMs
      time = last + below(2 * SPAN_MS)
    }
  }
  await Promise.all([writeAll(), ...definitions.map(restart)])
  return jobs
}
