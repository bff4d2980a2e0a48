// node chains.mjs FOLDER COUNT FIRST_SEED JAVA...: generated chains of processors run while their input is written, with
// restarts. Then Kafka Streams runs the same chains on that input, and the results of every stage are compared.
import { drive } from './drive.mjs'
import { chainOf, describe, PAD } from './generate.mjs'
import { Cluster, System } from './product.mjs'
import { runStreams } from './streams.mjs'
import { createTopics, follow, hasProcessed, until } from './topics.mjs'

const [folder, count, firstSeeds, ...java] = process.argv.slice(2)
/** So many chains share a cluster and a JVM. */
const BATCH = 10
const WAIT_MS = 45_000
/** Event times count from here, far from the timestamps of records that have their time in the payload. */
const base = Math.floor(Date.now() / 60_000) * 60_000 - 11 * 3_600_000

const warnings = []
process.removeAllListeners('warning').on('warning', ({ message }) => warnings.push(message))

const compared = (records) => records.filter(({ value }) => value !== PAD)
const lines = (records) => compared(records).map(({ key, value }) => `${key} ${value}`)
const sample = (texts) => texts.slice(0, 3).map((text) => text.slice(0, 200))

/** The lines of one list that the other lacks, or has less often. */
function surplus(list, other) {
  const counts = new Map()
  for (const line of other) counts.set(line, (counts.get(line) ?? 0) + 1)
  return list.filter((line) => counts.set(line, (counts.get(line) ?? 0) - 1).get(line) < 0)
}

/** The records of the source that a stage reads, each with the stream time of its partition. */
function withStreamTimes(stage) {
  let source = stage
  while (source.kind !== undefined) source = source.inputs[0]
  const times = []
  return source.records.map(({ id, partition, time }) => {
    times[partition] = Math.max(times[partition] ?? time, time)
    return { id, time, streamTime: times[partition] }
  })
}

/** For Chains.java: the records to which a row of "Beside Kafka Streams" applies. */
function noteDifferences(stage, late) {
  if (stage.lateness === 'slowest source') stage.late = late
  if (stage.lateness !== 'history') return
  const old = withStreamTimes(stage).filter((it) => it.time < it.streamTime - stage.history)
  stage.horizons = Object.fromEntries(
    old.map((it) => [it.id, base + it.streamTime - stage.history]),
  )
}

/** Unless Kafka Streams decides by itself, a record may be late only if it was made late in its own partition. */
function checkLate(stage, late, findings) {
  const { lateness, window } = stage
  if (lateness === 'same') return
  const isLate = ({ time, streamTime }) =>
    (Math.floor(time / window.size) + 1) * window.size + window.grace <= streamTime
  const records = lateness === 'slowest source' ? withStreamTimes(stage) : []
  const allowed = records.filter(isLate).map(({ id }) => id)
  // Each map has added a mark to the id.
  const wrong = late.filter((id) => !allowed.includes(id.replaceAll("'", '')))
  if (wrong.length > 0)
    findings.push(`${stage.name} calls ${wrong.length} records late: ${sample(wrong).join(' ')}`)
}

/** Of the first stage that differs, since the later ones follow from it. */
function differences({ stages }, ours, theirs) {
  for (const { name } of stages) {
    const [here, there] = [lines(ours.of(name)), lines(theirs.get(name))]
    const [extra, missing] = [surplus(here, there), surplus(there, here)]
    if (extra.length + missing.length === 0) continue
    return [
      `${name} lacks ${missing.length} of ${there.length} results, and has ${extra.length} others`,
      ...sample(missing.sort()).map((line) => `  only Kafka Streams: ${line}`),
      ...sample(extra.sort()).map((line) => `  only here:          ${line}`),
    ]
  }
  return []
}

async function finish(cluster, { stages, findings }) {
  for (const { name, inputs, keyBy } of stages) {
    const read = [...inputs.map((it) => it.name), ...(keyBy ? [`${name}-repartition`] : [])]
    if (!(await until(() => hasProcessed(cluster, name, read), WAIT_MS)))
      return void findings.push(`${name} does not get to the end of its input.`)
  }
}

function report(chain, ours, theirs) {
  const { name, seed, stages, findings, restarts } = chain
  const sum = (sizeOf) => stages.reduce((total, stage) => total + sizeOf(stage), 0)
  if (theirs.has(stages[0].name)) {
    findings.push(...differences(chain, ours, theirs))
    if (theirs.get(stages[0].name).length === 0) findings.push('Kafka Streams has no results.')
  }
  const title = `chain ${seed} beside Kafka Streams`
  if (findings.length > 0) {
    const own = warnings.filter((text) => text.includes(`${name}-`))
    const details = [...new Set([...findings, ...own.map((text) => `warning: ${text}`)])]
    return console.log([`FAILED ${title}: ${describe(chain)}`, ...details].join('\n    '))
  }
  const figures = [
    `${stages.map((it) => lines(ours.of(it.name)).length).join('+')} equal results`,
    `${sum((it) => compared(ours.of(`${it.name}-late`)).length)} late`,
    `${sum((it) => Object.keys(it.horizons ?? {}).length)} older than history`,
    `${restarts} restarts`,
  ]
  console.log(`ok ${title}: ${figures.join(', ')}: ${describe(chain)}`)
}

async function judge(seeds) {
  const chains = seeds.map((seed) => ({ ...chainOf(seed), findings: [], restarts: 0 }))
  const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  const outputs = chains
    .flatMap(({ stages }) => stages)
    .flatMap((stage) => [stage, { name: `${stage.name}-late`, partitions: 1 }])
  await createTopics(cluster, [...chains.flatMap(({ sources }) => sources), ...outputs])
  const results = follow(
    cluster,
    outputs.map(({ name }) => name),
  )
  const system = await System.start({ workers: 0, cluster })
  system.watch((event) => {
    if (event.type !== 'actorFailed') return
    const text = `${event.error?.message} ${JSON.stringify(event)}`
    const own = chains.filter(({ name }) => text.includes(`${name}-`))
    for (const { findings } of own.length > 0 ? own : chains) findings.push(text.slice(0, 400))
  })

  const jobs = new Map()
  await Promise.all(
    chains.map(async (chain) => {
      try {
        jobs.set(chain, await drive(chain, { cluster, system, results, base }))
        await finish(cluster, chain)
      } catch (error) {
        jobs.delete(chain)
        chain.findings.push(`It does not run: ${error.message}`)
      }
    }),
  )
  const ran = [...jobs.keys()]
  const lateOf = ({ name }) => compared(results.of(`${name}-late`)).map(({ value }) => value)
  await results.catchUp()
  for (const stage of ran.flatMap(({ stages }) => stages)) noteDifferences(stage, lateOf(stage))
  const stages = ran.flatMap((chain) => chain.stages)
  const theirs =
    ran.length > 0 ? await runStreams(cluster, stages, { base, folder, java }) : new Map()

  // The last windows close a while after the last record.
  const hasAll = ({ name }) => lines(results.of(name)).length >= theirs.get(name).length
  const isOpen = (chain) => chain.findings.length === 0 && !chain.stages.every(hasAll)
  await until(() => !ran.some(isOpen), WAIT_MS)
  await Promise.all([...jobs.values()].flat().map((job) => job.close()))
  await results.catchUp()
  for (const { stages, findings } of ran)
    for (const stage of stages) checkLate(stage, lateOf(stage), findings)
  for (const chain of chains) report(chain, results, theirs)
  await results.close()
  await system.close()
  await cluster.close()
}

const seeds = firstSeeds
  .split(',')
  .flatMap((first) => Array.from({ length: Number(count) }, (_, at) => Number(first) + at))
while (seeds.length > 0) await judge(seeds.splice(0, BATCH))
