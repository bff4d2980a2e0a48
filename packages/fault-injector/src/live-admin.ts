// Sends the administrative requests of faults to a live cluster, one after another. The cluster is the user's, so a
// setting that a fault resets gets the value back that it had before.

import type { Cluster } from '@actorlog/broker'
import type { AdminRequest } from '@actorlog/chaos/world'
import { type Admin, type CallOptions, Client } from '@actorlog/client'
import type { FaultOptions } from './faults.ts'
import { OWN_CLIENT_ID } from './live-rules.ts'

/** With more requests waiting, those that nothing has to undo are dropped. */
const WAITING_MAX = 8
const SIDES = ['leader', 'follower']

type Resource = Parameters<Admin['alterConfigs']>[0]
type Values = Readonly<Record<string, string | null>>

/** The administrator of one cluster. */
export class LiveAdmin {
  readonly #connect: (clientId: string) => Promise<Client>
  readonly #closed = new AbortController()
  readonly #call: CallOptions = { timeout: 20_000, signal: this.#closed.signal }
  /** The own values that settings had before a fault changed them; null: none. */
  readonly #before = new Map<string, string | null>()
  #client: Promise<Client> | undefined
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0

  constructor(cluster: Cluster, connect: FaultOptions['connect']) {
    this.#connect =
      connect ?? ((clientId) => Client.connect(cluster.bootstrapServers, { clientId }))
  }

  async connect(): Promise<Admin> {
    this.#closed.signal.throwIfAborted()
    this.#client ??= this.#connect(OWN_CLIENT_ID).catch((error: unknown) => {
      this.#client = undefined
      throw error
    })
    return (await this.#client).admin
  }

  async administer(request: AdminRequest): Promise<void> {
    const isSetting = ['alterConfig', 'changeSetting', 'throttle'].includes(request.type)
    if (this.#waiting >= WAITING_MAX && !isSetting) return
    this.#waiting++
    const sent = this.#last.then(async () => this.#send(await this.connect(), request))
    this.#last = sent.catch(() => {}).finally(() => this.#waiting--)
    // Elections and reassignments are often refused, as when nothing is to be done; only settings must be restored.
    await (isSetting ? sent : this.#last)
  }

  close(): void {
    this.#closed.abort()
    this.#client?.then((client) => client.close({ timeout: 1 })).catch(() => {})
  }

  async #send(admin: Admin, request: AdminRequest): Promise<unknown> {
    const call = this.#call
    switch (request.type) {
      case 'electLeaders':
        return await admin.electLeaders('preferred', [request], call)
      case 'reassign':
        return await admin.reassignPartitions([request], call)
      case 'createTopic': {
        const { topic: name, partitions, replicas } = request
        return await admin.createTopics({ name, partitions, replicas }, call)
      }
      case 'createPartitions':
        return await admin.createPartitions(request.topic, request.count, call)
      case 'deleteTopic':
        return await admin.deleteTopics([request.topic], call)
      case 'alterConfig':
        return await this.#set(admin, { type: 'topic', name: request.topic }, request.values)
      case 'changeSetting': {
        const { topic, name, value, usual } = request
        const values = { [name]: value === usual ? null : value }
        return await this.#set(admin, { type: 'topic', name: topic }, values)
      }
      case 'throttle': {
        const { topic, bytesPerSecond: rate } = request
        const both = (name: string, value: string): Values =>
          Object.fromEntries(SIDES.map((side) => [`${side}.${name}`, rate === null ? null : value]))
        const rates = both('replication.throttled.rate', String(rate))
        await this.#set(admin, { type: 'broker', name: '' }, rates)
        const replicas = both('replication.throttled.replicas', '*')
        return await this.#set(admin, { type: 'topic', name: topic }, replicas)
      }
      default:
        throw new Error(`${request.type} is a request of simulation-only faults`)
    }
  }

  /** null restores a setting. */
  async #set(admin: Admin, resource: Resource, values: Values): Promise<void> {
    const keyOf = (name: string): string => `${resource.type} ${resource.name} ${name}`
    try {
      const current = await admin.describeConfigs(resource, this.#call)
      const ownSource = resource.type === 'topic' ? /topic/i : /dynamic/i
      const changes = Object.entries(values).flatMap(([name, wanted]) => {
        const own = current.find((it) => it.name === name && ownSource.test(it.source))
        if (wanted !== null && !this.#before.has(keyOf(name)))
          this.#before.set(keyOf(name), own?.value ?? null)
        const value = wanted ?? this.#before.get(keyOf(name))
        if (value === undefined) return []
        return value === null
          ? { name, operation: 'delete' as const }
          : { name, operation: 'set' as const, value }
      })
      if (changes.length > 0) await admin.alterConfigs(resource, changes, this.#call)
    } catch (error) {
      // A topic that has been deleted has no settings to restore.
      if ((error as { code?: unknown }).code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
    }
    for (const [name, value] of Object.entries(values))
      if (value === null) this.#before.delete(keyOf(name))
  }
}
