// Runs the stages in Kafka Streams, on the input that the processors have had.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { PAD } from './generate.mjs'
import { createTopics, follow, hasProcessed, until } from './topics.mjs'

const PARTITIONS = 2
const WAIT_MS = 240_000
/** Beyond the grace of Chains.java. */
const END_MS = 3 * 3_600_000

const isRepartitioned = ({ kind, lateness }) => kind !== 'map' && lateness !== 'same'

/** Resolves with the results of each stage, by its name. */
export async function runStreams(cluster, stages, { base, folder, java: [java, ...options] }) {
  const own = stages.flatMap((it) => [
    `${it.name}-streams`,
    ...(isRepartitioned(it) ? [`${it.name}-streams-in`] : []),
    ...(it.table ? [`${it.name}-streams-table`] : []),
  ])
  await createTopics(
    cluster,
    own.map((name) => ({ name, partitions: PARTITIONS })),
  )
  const read = new Set([
    ...own.filter((name) => !name.endsWith('-streams')),
    ...stages
      .flatMap(({ inputs, table }) => (table ? [...inputs, table] : inputs))
      .map(({ name, kind }) => (kind ? `${name}-streams` : name)),
  ])
  const state = mkdtempSync(join(folder, 'streams-'))
  const file = join(state, 'stages.json')
  writeFileSync(
    file,
    JSON.stringify(stages, (key, value) => (key === 'records' ? undefined : value)),
  )
  const program = fileURLToPath(new URL('Chains.java', import.meta.url))
  const child = spawn(java, [...options, program, cluster.bootstrapServers, state, file], {
    stdio: ['pipe', 'inherit', 'inherit'],
  })
  child.on('exit', (code) => code === 0 || process.exit(1))
  async function settle() {
    if (!(await until(() => hasProcessed(cluster, 'streams', [...read]), WAIT_MS)))
      throw new Error('Kafka Streams does not finish.')
  }

  const producer = cluster.producer()
  const ends = Array.from({ length: PARTITIONS }, (_, partition) => {
    return { key: PAD, value: PAD, timestamp: base + END_MS, partition }
  })
  await settle()
  for (let level = 1; stages.some((it) => it.level === level); level++) {
    const due = stages.filter((it) => it.level === level && isRepartitioned(it))
    await Promise.all(due.map(({ name }) => producer.sendBatch(`${name}-streams-in`, ends)))
    await settle()
  }
  child.stdin.end()
  await once(child, 'exit')
  const results = follow(
    cluster,
    stages.map(({ name }) => `${name}-streams`),
  )
  await results.catchUp()
  await results.close()
  return new Map(stages.map(({ name }) => [name, results.of(`${name}-streams`)]))
}
