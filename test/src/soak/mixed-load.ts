// Everything that clients do to a cluster, in rounds. Each round is the same work, and leaves nothing that should stay.
import type { Socket } from 'node:net'
import { Client } from '@actorlog/client'
import { breakConnections, endSlowReader, slowReader } from './bad-connections.ts'
import { LastingClients } from './lasting-clients.ts'
import { inspectCluster, passingTopic, passingUser } from './passing-clients.ts'
import { repeat, sendRawRequests } from './raw-requests.ts'
import type { SoakCluster } from './soak-cluster.ts'

/** More than the kernel's buffers of a connection take. */
const LARGE = { name: 'large', records: 12, valueBytes: 500_000 } as const

/** The clients of one soak. */
export interface MixedLoad extends AsyncDisposable {
  readonly client: Client
  round(round: number): Promise<unknown>
}

/** `onError` is told what any client meets; the rounds go on. */
export async function startMixedLoad(
  soak: SoakCluster,
  onError: (error: unknown) => void,
): Promise<MixedLoad> {
  const { bootstrapServers } = soak.cluster
  const client = await Client.connect(bootstrapServers)
  const { admin } = client
  const assignment = [[1, 2, 3]]
  const [raw] = await admin.createTopics(['raw', LARGE.name].map((name) => ({ name, assignment })))
  const leader = (await admin.describeCluster()).brokers.find(({ id }) => id === 1)
  if (raw === undefined || leader === undefined) throw new Error('broker 1 must lead a topic')
  await using producer = client.producer()
  const value = new Uint8Array(LARGE.valueBytes)
  for (let at = 0; at < LARGE.records; at++) await producer.send(LARGE.name, { value })
  const lasting = await LastingClients.start(client, onError)
  // Creates the coordinators' topics, for which raw requests would not wait.
  await lasting.round(0)

  /** The topic is deleted while a response with its records waits for the reader. */
  const topicWithSlowReader = async (round: number): Promise<void> => {
    const name = `passing-${round}`
    let reader: Socket | undefined
    try {
      await passingTopic(admin, bootstrapServers, name, async () => {
        reader = await slowReader(leader, [LARGE.name, name])
      })
    } finally {
      if (reader !== undefined) await endSlowReader(reader, round % 2 === 0)
    }
  }
  const parts = (round: number): Promise<unknown>[] => [
    lasting.round(round),
    topicWithSlowReader(round),
    passingUser(admin, soak, `user-${round}`),
    repeat(() => inspectCluster(admin)),
    sendRawRequests({ leader, topic: raw.name, topicId: raw.id }, `raw-${round}`),
    repeat(() => breakConnections(leader, LARGE.name)),
  ]
  return {
    client,
    round: (round) => Promise.all(parts(round).map((part) => part.catch(onError))),
    [Symbol.asyncDispose]: () => lasting.close().then(() => client.close()),
  }
}
