// The clients that stay for the whole soak: a producer for each codec, a transactional one, a consumer of each kind.
import { eventually } from '@actorlog/assert/eventually'
import type { Client, Producer } from '@actorlog/client'

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
const PARTITIONS = 12
/** Sends to `UNTOUCHED` in a round, one after another, each with a batch for every partition. */
const SENDS = 35
const VALUE = 'v'.repeat(200)
/**
 * Each partition of `DELETED` gets longer values than the one before, so that they roll their segments in different
 * rounds. Together they would open 108 files every sixth round, which samples of nearly that period show as growth.
 */
const STEP_BYTES = 50
const CATCH_UP_MS_MAX = 120_000
const [DELETED, COMPACTED] = ['deleted', 'compacted']
/** Only ever appended to. Retention renews a replica's state, and so frees what would pile up on a quiet topic. */
const UNTOUCHED = 'untouched'

interface Reader {
  readonly consumer: AsyncIterable<unknown> & { close(): Promise<void> }
  read: number
}

/** In each round they write 480 replicated batches and a transaction, and read all of it. */
export class LastingClients {
  readonly #producers: readonly Producer[]
  readonly #plain: Producer
  readonly #transactional: Producer
  readonly #readers: readonly Reader[]
  readonly #loops: readonly Promise<void>[]
  #sent = 0

  static async start(client: Client, onError: (error: unknown) => void): Promise<LastingClients> {
    // By size and not by time, so that the number of files does not depend on the speed.
    await client.admin.createTopics([
      {
        name: DELETED,
        partitions: PARTITIONS,
        config: { 'internal.segment.bytes': 4_096, 'retention.bytes': 8_192 },
      },
      {
        name: COMPACTED,
        partitions: 1,
        config: { 'internal.segment.bytes': 4_096, 'cleanup.policy': 'compact' },
      },
      // Its indexes would grow with the log.
      { name: UNTOUCHED, partitions: PARTITIONS, config: { 'index.interval.bytes': 2 ** 20 } },
    ])
    await client.admin.alterConfigs({ type: 'group', name: 'lasting-share' }, [
      { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' },
    ])
    return new LastingClients(client, onError)
  }

  private constructor(client: Client, onError: (error: unknown) => void) {
    this.#producers = CODECS.map((compression) => client.producer({ compression }))
    this.#plain = client.producer()
    this.#transactional = client.producer({ transactionalId: 'lasting' })
    const topics = [DELETED, UNTOUCHED]
    const all = { topics, from: 'earliest' } as const
    this.#readers = [
      client.consumer({ ...all, group: 'lasting-classic', groupProtocol: 'classic' }),
      client.consumer({ ...all, group: 'lasting-consumer', groupProtocol: 'consumer' }),
      client.shareConsumer({ topics, group: 'lasting-share' }),
    ].map((consumer) => ({ consumer, read: 0 }))
    const read = async (reader: Reader): Promise<void> => {
      for await (const _ of reader.consumer) reader.read++
    }
    this.#loops = this.#readers.map((reader) => read(reader).catch(onError))
  }

  async round(round: number): Promise<void> {
    await Promise.all([this.#produce(), this.#transact(round)])
    await eventually(() => this.#readers.every(({ read }) => read >= this.#sent), {
      what: 'the lasting consumers have read everything',
      timeoutMs: CATCH_UP_MS_MAX,
      seen: () => ({ sent: this.#sent, read: this.#readers.map(({ read }) => read) }),
    })
  }

  async close(): Promise<void> {
    await Promise.all(this.#readers.map(({ consumer }) => consumer.close()))
    await Promise.all(this.#loops)
  }

  async #produce(): Promise<void> {
    const send = async (producer: Producer, topic: string, stepBytes = 0): Promise<void> => {
      const records = Array.from({ length: PARTITIONS }, (_, partition) => {
        return { partition, value: VALUE + 'v'.repeat(stepBytes * partition) }
      })
      await producer.sendBatch(topic, records)
      this.#sent += records.length
    }
    for (const producer of this.#producers) await send(producer, DELETED, STEP_BYTES)
    for (let sent = 0; sent < SENDS; sent++) await send(this.#plain, UNTOUCHED)
  }

  async #transact(round: number): Promise<void> {
    await using transaction = await this.#transactional.transaction()
    await transaction.send(COMPACTED, { key: `key-${round % 10}`, value: VALUE })
    const offsets = [{ topic: DELETED, partition: 0, offset: BigInt(round) }]
    await transaction.sendOffsets({ group: 'lasting-transactions', offsets })
    await (round % 2 === 0 ? transaction.commit() : transaction.abort())
  }
}
