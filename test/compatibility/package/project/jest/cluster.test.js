// Jest's default set-up: CommonJS, no transform of node_modules, and a context with its own Error, Date and Promise.
const { ActorlogError, Cluster, codec, topic } = require('actorlog')
const { scenario, sim, workload } = require('actorlog/sim')
const { mkdtempSync, rmSync } = require('node:fs')
const { tmpdir } = require('node:os')
const { join } = require('node:path')

jest.setTimeout(60_000)

const Orders = topic('orders', { key: codec.string, value: codec.json(), partitions: 1 })
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd']

describe.each([{}, { port: 'auto' }, { threads: true }])('a cluster with %j', (options) => {
  let cluster
  beforeAll(async () => {
    cluster = await Cluster.start({ brokers: 3, ...options })
    await cluster.admin.createTopics(Orders)
  })
  afterAll(() => cluster.close())

  test('returns records in every codec, as values of this context', async () => {
    for (const compression of CODECS) {
      await cluster.producer({ compression }).send(Orders, { key: 'k', value: { compression } })
    }
    const values = []
    const consumer = cluster.consumer({ group: 'billing', topics: Orders, from: new Date(0) })
    for await (const { value, timestamp } of consumer) {
      expect(timestamp).toBeInstanceOf(Date)
      if (values.push(value) === CODECS.length) break
    }
    expect(values).toStrictEqual(CODECS.map((compression) => ({ compression })))
  })

  test('rejects with errors of this context', async () => {
    const refused = cluster.admin.createTopics(Orders)
    await expect(refused).rejects.toThrow(ActorlogError)
    await expect(refused).rejects.toBeInstanceOf(Error)
    await expect(refused).rejects.toMatchObject({ code: 'TOPIC_ALREADY_EXISTS' })
  })

  test('survives the leader', async () => {
    await cluster.admin.createTopics({ name: 'safe', partitions: 1, replicas: 3 })
    const leader = await cluster.until.leader('safe', 0)
    await cluster.chaos.kill(leader)
    const sent = await cluster.producer().send('safe', { value: Uint8Array.of(1, 2) })
    expect(sent.offset).toBe(0n)
  })
})

test.each([false, true])('data on disk survives a restart (threads: %s)', async (threads) => {
  const dir = mkdtempSync(join(tmpdir(), 'actorlog-jest-'))
  for (const offset of [0n, 1n]) {
    const cluster = await Cluster.start({ storage: 'durable', dir, threads })
    await cluster.admin.createTopics(Orders, { ifNotExists: true })
    const sent = await cluster.producer().send(Orders, { key: 'k', value: 1 })
    await cluster.close()
    expect(sent.offset).toBe(offset)
  }
  rmSync(dir, { recursive: true })
})

test('a simulation runs', async () => {
  const quiet = scenario({
    topics: [{ name: 'orders' }],
    workloads: [workload('queue')],
    time: '1s',
  })
  expect(await sim(quiet, { seeds: 1, workers: 1 })).toMatchObject({ isOk: true, runs: 1 })
})
