// The cluster of one broker that stands in for a Kafka container. It runs on this thread, with its data in memory.

import type { HistoryEvent } from '@actorlog/broker'
import { plainLogText } from '@actorlog/cli/command-parts'
import type { BrokerChoices } from '@actorlog/cli/container-stand-in'
import { type ContainerOutcomes, type ContainerSummary, summaryOf } from '@actorlog/cli/exec'
import { createAtStart, gatherSettings } from '@actorlog/cli/start'
import { Cluster } from '@actorlog/cluster-api'
import { EXEC_CLIENT_ID, type Notes, notesOf, RUN_HISTORY } from '@actorlog/cluster-history/facts'
import { DEFAULT_KAFKA_VERSION } from '@actorlog/config'
import { resolveListeners } from '@actorlog/listeners'
import { type OwnClient, ownConnection, ownProperties } from '@actorlog/listeners/clients'
import { isEnabled } from '@actorlog/telemetry'
import type { KeptRecords } from '@actorlog/test-traces/trace'
import { withHostPaths } from '@actorlog/user-io/input'
import {
  type Broker,
  type BrokerAdmin,
  type BrokerRequest,
  isBetweenNodes,
  type Registry,
  type RegistrySettings,
} from '../index.ts'
import type { ContainerFacts, MarkedBroker } from './container-facts.ts'

/** What all containers of an `exec` share. */
export interface BrokerContext extends BrokerChoices {
  readonly outcomes: ContainerOutcomes
  readonly facts: ContainerFacts
}

type BeforeClose = (records: KeptRecords | undefined) => Promise<void>

/** Closing it adds its counts and facts to those of `exec`. */
export class ContainerBroker implements Broker {
  readonly id: number
  readonly #cluster: Cluster
  readonly #ownClient: OwnClient
  readonly #beforeClose: BeforeClose
  readonly #keepsRecords: boolean
  #records: KeptRecords | undefined

  static async start(
    request: BrokerRequest,
    { io, shared, onLog, keepsRecords, outcomes, facts }: BrokerContext,
  ): Promise<Broker> {
    const { env, hostPath, routine, clusterId, warn } = request
    const kafkaVersion = shared.kafkaVersion ?? request.kafkaVersion ?? DEFAULT_KAFKA_VERSION
    request.log(
      `actorlog serves the requests of Kafka ${kafkaVersion}; --kafka-version changes that\n`,
    )
    const flags = {
      kafkaVersion,
      properties: request.propertiesFile,
      set: Object.entries(request.settings).map((pair) => pair.join('=')),
      container: { hostPath, routine },
    }
    const { properties, origins, variables, image, warnings } = gatherSettings(
      { ...io, env },
      flags,
      undefined,
      warn,
    )
    const forClients = Object.entries(properties).filter(([name]) => !isBetweenNodes(name))
    const resolved = resolveListeners({
      properties: {
        ...Object.fromEntries(withHostPaths(forClients, hostPath)),
        ...(await request.placeListeners(properties)),
      },
      brokers: 1,
      loopback: '127.0.0.1',
      defaultPort: 0,
      ...{
        port: undefined,
        host: undefined,
        advertise: undefined,
        authority: undefined,
        superUser: undefined,
      },
      users: image.defaultUsers,
      needsSuperUser: Boolean(properties['authorizer.class.name']?.trim()),
      nameOf: (name) => variables.find((it) => it === origins[name]) ?? name,
    })
    for (const message of [...warnings, ...resolved.notes, ...resolved.warnings]) warn(message)
    const {
      ownClient,
      cluster: { properties: config, ...addresses },
    } = resolved
    const users = [
      ...image.users,
      ...request.users.map((it) => ({ ...it, mechanisms: [it.mechanism] })),
    ]
    const cluster = await Cluster.start(
      { port: 'auto', timing: shared.timing ?? 'default', kafkaVersion, config },
      {
        client: { clientId: EXEC_CLIENT_ID },
        secure: (plain) => ({
          brokerOptions: { ...plain, ...addresses, history: RUN_HISTORY, clusterId },
          ownClient,
        }),
        prepare: (admin) =>
          createAtStart(admin, {
            topics: [],
            provision: { topics: image.topics, users, acls: [] },
          }),
        onLog(line) {
          if (isEnabled(line.level, 'info')) request.log(plainLogText(line))
          onLog(line)
        },
      },
    )
    const notes = notesOf(cluster.ownBrokers)
    const marked: MarkedBroker = {
      container: request.container,
      mark: () => notes.mark(),
      sinceMark: () => notes.read('mark').then(summaryWithoutLastKill),
    }
    facts.add(marked)
    return new ContainerBroker(cluster, ownClient, keepsRecords, async (records) => {
      const summary = summaryWithoutLastKill(await notes.read('run'))
      outcomes.add(request.container, { ...summary, records })
      await facts.remove(marked)
    })
  }

  private constructor(
    cluster: Cluster,
    ownClient: OwnClient,
    keepsRecords: boolean,
    beforeClose: BeforeClose,
  ) {
    this.id = cluster.ownBrokers.brokers[0]?.id ?? 1
    this.#cluster = cluster
    this.#ownClient = ownClient
    this.#keepsRecords = keepsRecords
    this.#beforeClose = beforeClose
  }

  get ownRoute(): Broker['ownRoute'] {
    const [servers] = ownConnection(this.#ownClient, this.#cluster.ownBrokers.listeners)
    return { servers, properties: ownProperties(this.#ownClient) }
  }

  get admin(): BrokerAdmin {
    return this.#cluster.admin
  }

  portOf(listener: string): number {
    return Number(ownConnection({ listener }, this.#cluster.listeners)[0].split(':').at(-1))
  }

  async pause(): Promise<void> {
    await this.#cluster.ownBrokers.pause(this.id)
  }

  async resume(): Promise<void> {
    await this.#cluster.ownBrokers.resume(this.id)
  }

  async stop(how: 'stop' | 'kill'): Promise<void> {
    if (how === 'stop') await this.resume()
    await this.#readRecords()
    await this.#cluster.ownBrokers[how](this.id)
  }

  async restart(): Promise<void> {
    await this.#cluster.ownBrokers.restart(this.id)
  }

  async close(): Promise<void> {
    await this.#readRecords()
    await this.#beforeClose(this.#records)
    await this.#cluster.close()
  }

  async startRegistry(settings: RegistrySettings, log: (text: string) => void): Promise<Registry> {
    const { startRegistry } = await import('./container-registry.ts')
    return await startRegistry(this.#cluster.ownBrokers, this.#ownClient, settings, log)
  }

  /** A broker that is down keeps what was read before it stopped. */
  async #readRecords(): Promise<void> {
    const brokers = this.#cluster.ownBrokers
    if (!this.#keepsRecords || brokers.brokers[0]?.state !== 'running') return
    const { readTraceRecords } = await import('@actorlog/test-traces/trace')
    this.#records = await readTraceRecords({ brokers, ownClient: this.#ownClient })
  }
}

/** The libraries end every container with a kill, just before which the broker has reported its events. */
function summaryWithoutLastKill({ activity, history, ...notes }: Notes): ContainerSummary {
  const [beforeLast, last] = [history.events.at(-2), history.events.at(-1)]
  const endsWithKill = last?.kind === 'fault' && beforeLast !== undefined && isGapOfKill(beforeLast)
  const events = endsWithKill ? history.events.slice(0, -2) : history.events
  const hasOtherGap = history.events.some((it) => it.kind === 'gap' && !isGapOfKill(it))
  const gap = activity?.gap === 'limit' || hasOtherGap ? activity?.gap : undefined
  return summaryOf({
    ...notes,
    history: { ...history, events },
    activity: activity && { ...activity, gap },
  })
}

function isGapOfKill(event: HistoryEvent): boolean {
  return event.kind === 'gap' && event.cause === 'broker-ended'
}
