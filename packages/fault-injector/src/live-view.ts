// The roles in a live cluster, as of the last look. A look that fails, as when a fault cuts off all clients, keeps what
// was known.

import type { Cluster } from '@actorlog/broker'
import type { ClusterView, PartitionView } from '@actorlog/chaos/world'
import type { Admin, CallOptions, TopicDescription } from '@actorlog/client'
import { CLIENTS } from './aim.ts'
import type { LiveAdmin } from './live-admin.ts'

const LOOK: CallOptions = { timeout: 3_000 }
/** The most groups, and topics with their settings, that one look asks about. */
const NAMES_MAX = 100

/** The view of one cluster. */
export class LiveView implements ClusterView {
  readonly clients: readonly number[] = [CLIENTS]
  readonly #cluster: Cluster
  readonly #admin: LiveAdmin
  readonly #settings = new Map<string, Readonly<Record<string, string>>>()
  #topics: readonly TopicDescription[] = []
  #coordinators: ReadonlyMap<string, number> = new Map()
  #controller = -1

  constructor(cluster: Cluster, admin: LiveAdmin) {
    this.#cluster = cluster
    this.#admin = admin
  }

  get brokers(): readonly number[] {
    return this.#cluster.brokers.map(({ id }) => id)
  }

  controller(): number {
    return this.#controller
  }

  partition(topic: string, partition: number): PartitionView | undefined {
    return this.partitions().find((it) => it.topic === topic && it.partition === partition)
  }

  partitions(): readonly PartitionView[] {
    return this.#topics.flatMap(({ name, partitions }) =>
      partitions.map((partition) => ({ ...partition, topic: name })),
    )
  }

  topicId(topic: string): string | undefined {
    return this.#topics.find(({ name }) => name === topic)?.id
  }

  madeWith(topic: string): Readonly<Record<string, string>> | undefined {
    return this.#settings.get(topic)
  }

  groups(): readonly string[] {
    return [...this.#coordinators.keys()]
  }

  coordinatorOf(group: string): number {
    return this.#coordinators.get(group) ?? -1
  }

  /** Never rejects. */
  async refresh(withSettings: boolean): Promise<void> {
    const admin = this.#admin.connect()
    await Promise.allSettled([
      admin.then((it) => this.#lookAtController(it)),
      admin.then((it) => this.#lookAtTopics(it, withSettings)),
      admin.then((it) => this.#lookAtGroups(it)),
    ])
  }

  async #lookAtController(admin: Admin): Promise<void> {
    this.#controller = (await admin.describeQuorum(LOOK)).leaderId
  }

  async #lookAtTopics(admin: Admin, withSettings: boolean): Promise<void> {
    const listed = await admin.listTopics({ ...LOOK, internal: true })
    // Sorted, so that a seed picks the same partition again.
    const names = listed.map(({ name }) => name).sort()
    this.#topics = await admin.describeTopics(names, { ...LOOK, offsets: false })
    if (!withSettings) return
    this.#settings.clear()
    for (const { name } of listed.filter(({ internal }) => !internal).slice(0, NAMES_MAX)) {
      const configs = await admin.describeConfigs({ type: 'topic', name }, LOOK)
      this.#settings.set(name, Object.fromEntries(configs.map((it) => [it.name, it.value ?? ''])))
    }
  }

  async #lookAtGroups(admin: Admin): Promise<void> {
    const names = (await admin.listGroups(LOOK)).map(({ group }) => group).sort()
    const groups = await admin.describeGroups(names.slice(0, NAMES_MAX), {
      ...LOOK,
      lag: 'offsets',
    })
    this.#coordinators = new Map(groups.map(({ group, coordinator }) => [group, coordinator]))
  }
}
