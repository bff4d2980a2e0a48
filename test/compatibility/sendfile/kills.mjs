// Kills brokers at random moments: of their start, of their first fetch, which loads the binding, and of later ones.
// Several clusters share the process, so that threads load the binding while others end. With several threads
// for a broker, every other kill hits only the partition's thread, while the first one sends its file.

import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '@actorlog/assert/eventually'
import {
  descriptors,
  fetchUntilClosed,
  fill,
  report,
  segmentIn,
  startBroker,
  threadOfLarge,
} from './large-fetch.mjs'

const CLUSTERS = 5
const [home, kills] = [process.argv[2], Number(process.argv[3])]
const tally = { bytes: 0, wrong: 0, cut: 0 }
let [inStart, beforeRecords, sendfileBytes] = [0, 0, 0]

/** Starts a fast and a slow reader; `ended` adds what they got to the tally. */
function read(cluster, segment) {
  const got = { bytes: 0, wrong: 0, cut: 0 }
  let isCut = false
  const readers = [false, true].map((isSlow) =>
    fetchUntilClosed(cluster, segment, got, { isSlow }).then(() => (isCut = true)),
  )
  const until = async (bytes) => {
    await eventually(() => got.bytes >= bytes || isCut, { intervalMs: 1, seen: () => got })
    if (got.bytes < bytes) throw new Error('a running broker has closed a connection')
  }
  const ended = async () => {
    await Promise.all(readers)
    for (const key of Object.keys(got)) tally[key] += got[key]
    if (got.bytes === 0) beforeRecords++
  }
  return { until, ended }
}

async function killRepeatedly(folder, rounds) {
  const cluster = await startBroker(folder)
  await fill(cluster)
  const segment = segmentIn(folder)
  // The moments follow the speed of the machine.
  let [startMs, firstByteMs] = [0, 0]
  for (let round = 0; round < rounds; round++) {
    const begun = performance.now()
    const started = round === 0 ? undefined : cluster.restart(1)
    if (round % 4 === 3) {
      const failed = started.then(
        () => 0,
        () => 1,
      )
      await sleep(Math.random() * startMs)
      await cluster.kill(1)
      const count = await failed
      inStart += count
      continue
    }
    await started
    startMs = performance.now() - begun
    const readers = read(cluster, segment)
    if (round % 4 === 0) {
      await readers.until(1)
      firstByteMs = performance.now() - begun - startMs
      await readers.until(Math.random() * 3 * segment.length)
    } else await sleep(Math.random() * firstByteMs * (round % 4))
    if (round % 8 < 4 && threadOfLarge() !== 'broker-1')
      await cluster.host.system.killNode(threadOfLarge())
    else await cluster.kill(1)
    await readers.ended()
    // The cluster itself would start a broker again that has lost a thread.
    await cluster.kill(1)
  }
  await cluster.restart(1)
  const readers = read(cluster, segment)
  await readers.until(2 * segment.length)
  const [{ traffic }] = await cluster.measures.brokers('traffic')
  sendfileBytes += traffic.sendfileBytes
  await cluster.close()
  await readers.ended()
}

// Node opens some descriptors once, at their first use.
await killRepeatedly(join(home, 'first'), 0)
const before = descriptors()
const rounds = Math.ceil(kills / CLUSTERS)
await Promise.all(
  Array.from({ length: CLUSTERS }, (_, at) => killRepeatedly(join(home, `${at}`), rounds)),
)
const leaked = descriptors().filter((target) => !before.includes(target))

const moments = `${inStart} within a start, ${beforeRecords} before a fetch's first record`
report(`the process survives ${rounds * CLUSTERS} kills: ${moments}`, inStart + beforeRecords > 0)
const megabytes = Math.round(tally.bytes / 1e6)
report(
  `${megabytes} MB, with ${tally.cut} responses cut short, are the log's`,
  tally.cut > 0 && tally.wrong === 0,
)
report('the brokers have used sendfile', sendfileBytes > 0)
report(`no descriptor has leaked ${leaked.join(' ')}`, descriptors().length <= before.length)
