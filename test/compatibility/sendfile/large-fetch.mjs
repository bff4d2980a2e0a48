// A broker with one large partition, and a consumer that compares every byte it gets with the segment file.
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { startThreads } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { encodeRequest } from '@actorlog/protocol'
import { fetchApi } from '@actorlog/protocol/client'
import { threadOfPartition } from '../../../actors/src/view/placement.ts'

export const TOPIC = 'large'
const FETCH_BYTES = 16 * 1024 * 1024
/** In a response of version 4 for one partition. */
const RECORDS_AT = 52 + TOPIC.length

/** The threads run the bundle, as they do for users. */
export function startBroker(folder, properties = {}, brokers = 1) {
  const bundle = new URL('../../../packages/actorlog/dist/bundle/', import.meta.url)
  const entry = new URL('runtime-threads-worker-main.js', bundle)
  const bundled = { entry, kinds: new URL('broker-thread-module.js', bundle) }
  return startThreads({
    brokers,
    host: '127.0.0.1',
    ports: new Array(brokers).fill(0),
    folder,
    properties,
    bundled,
  })
}

export async function fill(cluster) {
  const client = await Client.connect(cluster.bootstrapServers)
  await client.admin.createTopics([{ name: TOPIC, partitions: 1, replicas: 1 }])
  await client.close()
  await write(cluster.bootstrapServers)
}

/** Writes 12 MB of random records. */
export async function write(bootstrapServers) {
  const client = await Client.connect(bootstrapServers)
  const producer = client.producer()
  for (let count = 0; count < 200; count++)
    await producer.send(TOPIC, { value: crypto.getRandomValues(new Uint8Array(60_000)) })
  await client.close()
}

/** The thread of the partition. */
export function threadOfLarge() {
  const index = threadOfPartition(TOPIC, 0, Number(process.env.ACTORLOG_THREADS_PER_BROKER ?? 1))
  return index === 0 ? 'broker-1' : `broker-1.${index}`
}

export function segmentIn(folder) {
  return readFileSync(segmentPathIn(folder))
}

export function segmentPathIn(folder) {
  const names = readdirSync(folder, { recursive: true })
  return join(
    folder,
    names.find((name) => /large-0.0+\.log$/.test(name)),
  )
}

/** What the descriptors of this process refer to. */
export function descriptors() {
  return readdirSync('/proc/self/fd')
    .map((number) => `/proc/self/fd/${number}`)
    .flatMap((path) => (existsSync(path) ? readlinkSync(path) : []))
}

/**
 * Fetches the whole log from broker 1 again and again, until the connection ends. Partial responses are compared too.
 * With `stalled` it fetches once, and passes the socket on, paused, after the first records.
 */
export function fetchUntilClosed(
  cluster,
  segment,
  tally,
  { isSlow = false, asked = () => {}, stalled } = {},
) {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: FETCH_BYTES }]
  const body = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: TOPIC, partitions }] }
  const fields = { apiVersion: 4, correlationId: 1, clientId: 'large-fetch' }
  const request = Buffer.concat(encodeRequest(fetchApi, fields, body))
  const socket = connect(cluster.brokers[0].port, '127.0.0.1')
  const head = Buffer.alloc(RECORDS_AT)
  let at = 0
  socket.write(request, asked)
  socket.on('data', (chunk) => {
    const inHead = at < RECORDS_AT ? chunk.copy(head, at) : 0
    const records = chunk.subarray(inHead)
    const from = at + inHead - RECORDS_AT
    at += chunk.length
    if (at < RECORDS_AT) return
    if (!records.equals(segment.subarray(from, from + records.length))) tally.wrong++
    if (tally.bytes === 0 && records.length > 0) stalled?.(socket.pause())
    tally.bytes += records.length
    if (isSlow) setTimeout(() => socket.resume(), 1, socket.pause())
    if (at < 4 + head.readInt32BE(0)) return
    at = 0
    if (stalled === undefined) socket.write(request)
    else socket.destroy()
  })
  // A kill resets the connection, or refuses it.
  socket.on('error', () => {})
  return new Promise((resolve) => {
    socket.on('close', () => {
      if (at > RECORDS_AT) tally.cut++
      resolve()
    })
  })
}

export function report(name, isOk) {
  console.log(`${isOk ? 'ok' : 'FAILED'} ${name}`)
}
