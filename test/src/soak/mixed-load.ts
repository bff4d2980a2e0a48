// Everything that clients do to a cluster, in rounds. Each round is the same work, and leaves nothing that should stay.
import type { Socket } from 'node:net'
import { Client } from '@actorlog/client'
import { breakConnections, endSlowReader, slowReader } from './bad-connections.ts'
import { LastingClients } from './lasting-clients.ts'
import { inspectCluster, passingTopic, passingUser } from './passing-clients.ts'
import { type RawTarget, repeat, sendRawRequests } from './raw-requests.ts'
import type { SoakCluster } from './soak-cluster.ts'

/** More than the kernel's buffers of a connection take. */
const LARGE = { name: 'large', records: 12, valueBytes: 500_000 } as const

/** The clients of one soak. */
export class MixedLoad {
  readonly client: Client
  readonly #soak: SoakCluster
  readonly #lasting: LastingClients
  readonly #target: RawTarget
  readonly #onError: (error: unknown) => void

  /** `onError` is told what any client meets; the rounds go on. */
  static async start(soak: SoakCluster, onError: (error: unknown) => void): Promise<MixedLoad> {
    const client = await Client.connect(soak.cluster.bootstrapServers)
    const assignment = [[1, 2, 3]]
    const [raw] = await client.admin.createTopics([
      { name: 'raw', assignment },
      { name: LARGE.name, assignment },
    ])
    const leader = (await client.admin.describeCluster()).brokers.find(({ id }) => id === 1)
    if (raw === undefined || leader === undefined) throw new Error('broker 1 must lead a topic')
    await using producer = client.producer()
    const value = new Uint8Array(LARGE.valueBytes)
    for (let at = 0; at < LARGE.records; at++) await producer.send(LARGE.name, { value })
    const lasting = await LastingClients.start(client, onError)
    // Creates the coordinators' topics, for which raw requests would not wait.
    await lasting.round(0)
    const target = { leader, topic: raw.name, topicId: raw.id }
    return new MixedLoad({ soak, client, lasting, target, onError })
  }

  private constructor(parts: {
    soak: SoakCluster
    client: Client
    lasting: LastingClients
    target: RawTarget
    onError: (error: unknown) => void
  }) {
    this.#soak = parts.soak
    this.client = parts.client
    this.#lasting = parts.lasting
    this.#target = parts.target
    this.#onError = parts.onError
  }

  async round(round: number): Promise<void> {
    const { admin } = this.client
    const parts = [
      this.#lasting.round(round),
      this.#topicWithSlowReader(round),
      passingUser(admin, this.#soak, `user-${round}`),
      repeat(() => inspectCluster(admin)),
      sendRawRequests(this.#target, `raw-${round}`),
      repeat(() => breakConnections(this.#target.leader, LARGE.name)),
    ]
    await Promise.all(parts.map((part) => part.catch(this.#onError)))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#lasting.close()
    await this.client.close()
  }

  /** The topic is deleted while a response with its records waits for the reader. */
  async #topicWithSlowReader(round: number): Promise<void> {
    const name = `passing-${round}`
    let reader: Socket | undefined
    try {
      await passingTopic(this.client.admin, this.#soak.cluster.bootstrapServers, name, async () => {
        reader = await slowReader(this.#target.leader, [LARGE.name, name])
      })
    } finally {
      if (reader !== undefined) await endSlowReader(reader, round % 2 === 0)
    }
  }
}
