// What earlier releases wrote opens whole: their data directories, scenario files and repro files.
import { execFileSync, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Reader } from '@actorlog/bytes'
import { compileScenario, readScenario } from '@actorlog/chaos/scenario'
import { encodeRequest, errorCodes, readResponseHeader } from '@actorlog/protocol'
import { produceApi } from '@actorlog/protocol/client'
import { RecordBatch } from '@actorlog/records'
import { parseRepro } from '@actorlog/simulator/repro'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import { Cluster } from 'actorlog'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { type Contents, readContents } from './contents.ts'
import { releaseFile, releasesWith } from './release-files.ts'

t.setTimeout(180_000)

const CLI = fileURLToPath(new URL('../../../packages/actorlog/src/cli.ts', import.meta.url))
const LAST_VERSION_WITH_NAMES = 12

/** The data is as old as its release: nothing of it may expire. */
const config = { 'offsets.retention.minutes': 50_000_000 }

function logOf(dir: string, broker: number, partition: string): Buffer {
  const folder = join(dir, `broker-${broker}`, partition)
  const segments = readdirSync(folder).filter((name) => name.endsWith('.log'))
  return Buffer.concat(segments.sort().map((name) => readFileSync(join(folder, name))))
}

function batchesOf(log: Buffer): Buffer[] {
  if (log.length === 0) return []
  const size = RecordBatch.sizeBytes(log, 0)
  return [log.subarray(0, size), ...batchesOf(log.subarray(size))]
}

/** Sends a stored batch of `orders-0` again, as its producer would after losing the response. */
async function resend(cluster: Cluster, batch: Buffer) {
  const records = Buffer.from(batch)
  RecordBatch.setBaseOffset(records, 0, 0)
  const leader = await cluster.until.leader('orders', 0)
  const { brokers } = await cluster.admin.describeCluster()
  const { host = '', port = 0 } = brokers.find(({ id }) => id === leader) ?? {}
  const socket = connect(port, host)
  const header = { apiVersion: LAST_VERSION_WITH_NAMES, correlationId: 1, clientId: 'resend' }
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
  const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData }
  socket.write(Buffer.concat(encodeRequest(produceApi, header, request)))
  const [chunk] = await once(socket, 'data')
  socket.destroy()
  const reader = new Reader(chunk.subarray(4))
  readResponseHeader(reader, produceApi.responseHeaderVersion(header.apiVersion))
  return produceApi.response.decode(reader, header.apiVersion).responses[0]?.partitionResponses[0]
}

for (const version of releasesWith('data.tar.gz')) {
  const read = (name: string): string => readFileSync(releaseFile(version, name), 'utf8')

  t.test(`the data directory of ${version}`, async (t) => {
    const parent = temporaryFolder(t)
    execFileSync('tar', ['-xzf', releaseFile(version, 'data.tar.gz'), '-C', parent])
    const dir = join(parent, 'data')
    const expected: Contents = JSON.parse(read('data.expected.json'))
    const stored = batchesOf(logOf(dir, 1, 'orders-0'))
    const last = stored.at(-1) as Buffer
    const start = async (): Promise<Cluster> => {
      const cluster = await Cluster.start({
        brokers: 3,
        storage: 'durable',
        dir,
        port: 'auto',
        config,
      })
      t.teardown(() => cluster.close())
      await cluster.until.healthy()
      return cluster
    }

    const first = await start()
    t.strictSame(await readContents(first), expected, 'every record, offset and setting')
    t.has(
      await resend(first, last),
      { errorCode: errorCodes.NONE, baseOffset: RecordBatch.baseOffset(last, 0) },
      'the idempotent producer is remembered: its retry is not stored twice',
    )
    const producer = first.producer({ idempotent: true })
    for (const [topic, { partitions }] of Object.entries(expected.topics)) {
      for (const [partition, { highWatermark }] of partitions.entries()) {
        const { offset } = await producer.send(topic, { partition, key: 'new', value: 'new' })
        t.equal(Number(offset), highWatermark, `${topic}-${partition} continues`)
      }
    }
    const continued = await readContents(first)
    await first.close()
    for (const broker of [1, 2, 3]) {
      const batches = batchesOf(logOf(dir, broker, 'orders-0'))
      t.strictSame(batches.slice(0, -1), stored, `broker ${broker} kept its bytes`)
      const newId = RecordBatch.producerId(batches.at(-1) as Buffer, 0)
      t.ok(newId > RecordBatch.producerId(last, 0), 'no producer id is given out twice')
    }

    const second = await start()
    t.strictSame(await readContents(second), continued, 'and again after a restart')
    await second.close()
  })
}

for (const version of releasesWith('repro.json')) {
  const read = (name: string): string => readFileSync(releaseFile(version, name), 'utf8')

  t.test(`the scenario and repro files of ${version}`, async (t) => {
    const { plan, hash, findings } = JSON.parse(read('repro.json'))
    t.hasStrict(parseRepro(read('repro.json')), { plan, hash, findings })
    const compiled = compileScenario(readScenario(read('scenario.yaml')), {
      catalogue: wholeCatalogue,
      seed: plan.seed,
    })
    t.hasStrict(compiled, plan, 'the scenario means what it meant')
    const words = ['--replay', releaseFile(version, 'repro.json'), '--workers', '1']
    const replay = spawnSync(process.execPath, [CLI, 'sim', ...words], {
      cwd: temporaryFolder(t),
      encoding: 'utf8',
    })
    t.equal(replay.status, 4, replay.stderr)
    t.match(replay.stdout, /V01: 200 ms after healing, broker \d is /, 'the failure happens again')
  })
}
