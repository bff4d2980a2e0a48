// The loads of the client: a producer, single sends, a consumer with a backlog, and a fail-over.
import assert from 'node:assert/strict'
import { KIB, type Load, MIB, pause, type Setting, type Stage } from './load.ts'

const BUSY_PARTITIONS = 3
const PRODUCED = { records: 24_000, bytes: 1000, inCall: 1000 }
/** The defaults: five requests on their way to a broker, each with a batch of 512 KiB for a partition. */
const IN_FLIGHT_BYTES = 5 * 512 * KIB
const SENDS = 100
const CONSUMED = { records: 3200, bytes: 10_000, withHandler: 500 }
/** The default of `partitionBytes`. */
const FETCH_BYTES = MIB
/** The consumer's loop takes 20 ms for each megabyte, so that fetches get ahead of it. */
const LOOP = { records: 100, ms: 20 }
const FETCHED_FIRST = 100

async function createTopic(stage: Stage, name: string, busy: number): Promise<void> {
  const partitions = busy + (stage.setting.idlePartitions ?? 0)
  await stage.observer.admin.createTopics({ name, partitions }, { timeout: '2m' })
}

/** One key has one partition. */
function busyPartitions({ hasOneKey }: Setting): number {
  return hasOneKey === true ? 1 : BUSY_PARTITIONS
}

const producer: Load = {
  name: 'producer',
  ignores: ['handlerMs'],
  needs(setting) {
    // All bytes, divided by those in flight. Each busy partition has another leader.
    const bytes = (PRODUCED.records * PRODUCED.bytes) / busyPartitions(setting)
    const roundTrips = Math.ceil(bytes / IN_FLIGHT_BYTES)
    return { roundTrips, writes: roundTrips, handlerCalls: 0 }
  },
  async run(stage) {
    await createTopic(stage, 'produced', BUSY_PARTITIONS)
    const busy = busyPartitions(stage.setting)
    const sender = stage.client.producer()
    const value = new Uint8Array(PRODUCED.bytes)
    const send = (length: number): Promise<unknown> =>
      sender.sendBatch(
        'produced',
        Array.from({ length }, (_, at) => ({ key: `k-${at % busy}`, partition: at % busy, value })),
      )
    await send(busy)
    const calls = PRODUCED.records / PRODUCED.inCall
    for (let round = 0; round < stage.rounds; round++)
      await stage.measure((reached) => {
        let done = 0
        const call = (): Promise<void> => send(PRODUCED.inCall).then(() => reached(++done / calls))
        return Promise.all(Array.from({ length: calls }, call))
      })
    const places = Array.from({ length: busy }, (_, partition) => ({
      topic: 'produced',
      partition,
    }))
    const ends = await stage.observer.admin.listOffsets(places, 'latest')
    const stored = ends.reduce((sum, { offset }) => sum + Number(offset), 0)
    assert.equal(stored, busy + stage.rounds * PRODUCED.records)
  },
}

const sends: Load = {
  name: 'sends',
  ignores: ['handlerMs', 'hasOneKey'],
  // Each waits for the one before it.
  needs: () => ({ roundTrips: SENDS, writes: SENDS, handlerCalls: 0 }),
  async run(stage) {
    await createTopic(stage, 'sent', 1)
    const sender = stage.client.producer()
    let expected = 0n
    const send = async (): Promise<void> => {
      const { offset } = await sender.send('sent', { partition: 0, value: 'one' })
      assert.equal(offset, expected++)
    }
    await send()
    for (let round = 0; round < stage.rounds; round++)
      await stage.measure(async (reached) => {
        for (let done = 0; done < SENDS; reached(++done / SENDS)) await send()
      })
  },
}

function consumedRecords({ handlerMs }: Setting): number {
  return handlerMs === undefined ? CONSUMED.records : CONSUMED.withHandler
}

/** The backlog is in one partition. It is measured from its first record on. */
const consumer: Load = {
  name: 'consumer',
  ignores: ['hasOneKey', 'syncMs'],
  needs(setting) {
    // A partition has one fetch on its way, as the next begins where that ends.
    const records = consumedRecords(setting)
    const roundTrips = Math.ceil(((records - FETCHED_FIRST) * CONSUMED.bytes) / FETCH_BYTES)
    return { roundTrips, writes: 0, handlerCalls: records }
  },
  async run(stage) {
    const { handlerMs } = stage.setting
    const count = consumedRecords(stage.setting)
    await createTopic(stage, 'backlog', 1)
    const record = { partition: 0, value: new Uint8Array(CONSUMED.bytes) }
    const writer = stage.observer.producer({ batchBytes: 128 * KIB })
    await writer.sendAll('backlog', new Array<typeof record>(count).fill(record))
    for (let round = 0; round < stage.rounds; round++) {
      await using reader = stage.client.consumer({ topics: 'backlog', from: 'earliest' })
      const records = reader[Symbol.asyncIterator]()
      await records.next()
      await stage.measure(async (reached) => {
        for (let offset = 1; offset < count; reached(++offset / count)) {
          assert.equal((await records.next()).value?.offset, BigInt(offset))
          if (handlerMs !== undefined) await pause(handlerMs)
          else if (offset % LOOP.records === 0) await pause(LOOP.ms)
        }
      })
    }
  },
}

/** From the death of a leader until a record that is sent then has reached a consumer. */
const failOver: Load = {
  name: 'fail-over',
  ignores: ['handlerMs', 'hasOneKey'],
  // To elect a leader for each idle partition is work that has to be done.
  meters: ['virtual'],
  // The reset arrives (½), Metadata names the new leader (1), a connection opens (1) and asks for ApiVersions (1), and
  // the record goes there (½). The consumer's fetch is there by then, and its response comes back (½).
  // The controller writes the broker's end, and the leader the record.
  needs: () => ({ roundTrips: 4.5, writes: 2, handlerCalls: 0 }),
  async run(stage) {
    const { client, observer, victim } = stage
    assert(victim !== undefined)
    await createTopic(stage, 'moved', BUSY_PARTITIONS)
    const [topic] = await observer.admin.describeTopics(['moved'])
    const partition = topic?.partitions.findIndex(({ leader }) => leader === victim.id) ?? -1
    const sender = client.producer()
    await using reader = client.consumer({ topics: 'moved', from: 'earliest' })
    const records = reader[Symbol.asyncIterator]()
    const pass = async (value: string): Promise<void> => {
      const [next] = await Promise.all([records.next(), sender.send('moved', { partition, value })])
      assert.equal(String(next.value?.value), value)
    }
    await pass('first')
    await pass('before')
    victim.kill()
    await stage.measure(() => pass('after'))
    await pass('last')
  },
}

export const CLIENT_LOADS: readonly Load[] = [producer, sends, consumer, failOver]
