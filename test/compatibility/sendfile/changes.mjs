// A consumer stops reading within a response, and its log then changes. Whatever it gets afterwards is the old log's.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import {
  descriptors,
  fetchUntilClosed,
  fill,
  report,
  segmentIn,
  segmentPathIn,
  startBroker,
  TOPIC,
  threadOfLarge,
  write,
} from './large-fetch.mjs'

const home = process.argv[2]
const isLent = threadOfLarge() !== 'broker-1'

/** Resolves once broker 1 has begun to send its segment. `rest` reads on, to the end of that response. */
async function stalled(cluster, folder) {
  const segment = segmentIn(join(folder, 'broker-1'))
  const tally = { bytes: 0, wrong: 0, cut: 0 }
  const { promise, resolve } = Promise.withResolvers()
  const closed = fetchUntilClosed(cluster, segment, tally, { stalled: resolve })
  const socket = await promise
  const { traffic } = (await cluster.measures.brokers('traffic')).find((it) => it.brokerId === 1)
  const wasSending = traffic.sendfileBytes > 0 && traffic.sendfileBytes < segment.length
  return async function rest() {
    socket.resume()
    await closed
    const isWhole = tally.bytes === segment.length
    return { isRight: wasSending && tally.wrong === 0, isWhole }
  }
}

async function retention(folder) {
  await using cluster = await startBroker(folder, {
    'log.retention.check.interval.ms': '100',
    'log.initial.task.delay.ms': '0',
    'log.segment.delete.delay.ms': '0',
  })
  await fill(cluster)
  const path = segmentPathIn(folder)
  const rest = await stalled(cluster, folder)
  await using client = await Client.connect(cluster.bootstrapServers)
  const retainFor = (value) =>
    client.admin.alterConfigs({ type: 'topic', name: TOPIC }, [
      { name: 'retention.ms', operation: 'set', value },
    ])
  await retainFor('1')
  await eventually(() => !descriptors().some((target) => target.startsWith(path)), {
    what: 'the removed segment is closed',
  })
  await retainFor('-1')
  await write(cluster.bootstrapServers)
  const { isRight, isWhole } = await rest()
  report('after retention, the response is whole', isRight && isWhole)
}

/** Broker 2 has nothing, and becomes the leader by an unclean election. */
async function truncation(folder) {
  const properties = {
    'broker.session.timeout.ms': '2000',
    'broker.heartbeat.interval.ms': '200',
    'unclean.leader.election.enable': 'true',
    'min.insync.replicas': '1',
  }
  await using cluster = await startBroker(folder, properties, 3)
  const [, second, third] = cluster.bootstrapServers.split(',')
  await using client = await Client.connect(third)
  await client.admin.createTopics([{ name: TOPIC, assignment: [[1, 2]] }])
  await cluster.stop(2)
  await write(third)
  const path = segmentPathIn(join(folder, 'broker-1'))
  const before = { inode: statSync(path).ino, bytes: segmentIn(join(folder, 'broker-1')) }
  const rest = await stalled(cluster, folder)
  await cluster.cut(1, 2)
  await cluster.cut(1, 3)
  await cluster.restart(2)
  // Until the election, broker 1 would take the records.
  await eventually(async () => {
    await using asker = await Client.connect(second)
    const [topic] = await asker.admin.describeTopics([TOPIC])
    return topic.partitions[0].leader === 2
  })
  await write(second)
  await cluster.heal()
  const isReplaced = (now) =>
    now.length >= before.bytes.length && !now.subarray(0, before.bytes.length).equals(before.bytes)
  await eventually(() => isReplaced(segmentIn(join(folder, 'broker-1'))))
  const { isRight, isWhole } = await rest()
  const isSameFile = statSync(path).ino === before.inode
  const end = isLent ? 'ends early' : 'is whole'
  report(`after a truncation, the response ${end}`, isRight && isSameFile && isWhole !== isLent)
}

await retention(join(home, 'retention'))
await truncation(join(home, 'truncation'))
