// The schema registry of a cluster that we start. It listens and asks for credentials as the first listener does.

import type { ListenerOptions } from '@actorlog/access'
import type { ListenerAddresses } from '@actorlog/broker'
import { type OwnClient, ownConnection } from '@actorlog/listeners/clients'
import type { CompatibilityLevel } from '@actorlog/record-schemas'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import { type Answer, type Gate, RegistryThread } from '@actorlog/schema-registry/thread'
import { ownCommand, usageError } from '@actorlog/user-io'
import { printableLines } from '@actorlog/user-io/text'
import { nanoid } from 'nanoid'
import { listenFailure } from './listen-failure.ts'
import type { ProvidedSchema } from './provide.ts'
import { forgetContent } from './registry-content.ts'

interface Place {
  /** Where the brokers listen if no listener is configured. */
  readonly host: string
  readonly ports: readonly number[]
  readonly listeners?: readonly ListenerOptions[] | undefined
}

interface Brokers {
  readonly ownClient?: OwnClient | undefined
  readonly defaultCompatibility?: CompatibilityLevel | undefined
  readonly clientId?: string | undefined
  readonly properties: Readonly<Record<string, string>>
  readonly provision?: { readonly schemas?: readonly ProvidedSchema[] | undefined } | undefined
}

/** A registry on a thread of this process. */
export class OwnRegistry {
  /** With a token that may do everything. */
  readonly connection: RegistryConnection
  /** Whether requests with that token pass by faults, as those of a run's harness must. */
  sparesOwner = false
  readonly #thread: RegistryThread
  readonly #listener: ListenerOptions | undefined
  readonly #token = nanoid(43)
  #provided: readonly ProvidedSchema[] | undefined

  /** Opens the port; requests wait for `connect`. */
  static async open(
    { host, ports, listeners = [] }: Place,
    warn: (text: string) => void,
  ): Promise<OwnRegistry> {
    const [first] = listeners
    if (first?.tls?.clientAuth === 'required') {
      throw usageError(
        `the schema registry cannot check client certificates, which listener ${first.name} requires`,
        'actorlog schema serve -b HOST:PORT -F client.properties',
      )
    }
    const hostNames = listeners.flatMap((it) => [it.host, it.advertisedHost])
    const options = { host: first?.host ?? host, ports, tls: first?.tls, hostNames }
    const thread = await RegistryThread.start(options, (text) =>
      warn(`schema registry: ${printableLines(text)}`),
    ).catch((error: unknown) => {
      throw listenFailure(error, ports, `${ownCommand()} start --schema-registry-port auto`)
    })
    return new OwnRegistry(thread, first)
  }

  private constructor(thread: RegistryThread, listener: ListenerOptions | undefined) {
    this.#thread = thread
    this.#listener = listener
    // The address is this machine's, for which the listener's certificate need not be made.
    this.connection = { url: thread.url, token: this.#token, rejectUnauthorized: false }
  }

  /** Resolves when the schemas of the configuration file are registered. */
  async connect(
    addresses: readonly ListenerAddresses[],
    { ownClient, clientId, properties, provision, defaultCompatibility }: Brokers,
  ): Promise<void> {
    const listener = this.#listener
    const [bootstrapServers, client] = ownConnection(
      ownClient ?? { listener: 'PLAINTEXT' },
      addresses,
    )
    const mechanisms = listener?.sasl?.mechanisms.map(({ name }) => name) ?? []
    const isRestricted =
      mechanisms.length > 0 || Boolean(properties['authorizer.class.name']?.trim())
    const callers = {
      bootstrapServers: addresses[0]?.bootstrapServers ?? bootstrapServers,
      tls: listener?.tls !== undefined && { rejectUnauthorized: false },
      mechanisms,
      ownerToken: this.#token,
    }
    this.#thread.connect({
      bootstrapServers,
      client: { ...client, ...(clientId !== undefined && { clientId }) },
      defaultCompatibility,
      callers: isRestricted ? callers : undefined,
    })
    this.#provided = provision?.schemas
    await this.provideAgain()
  }

  /** Registers the schemas of the configuration file, which a reset has deleted. */
  async provideAgain(): Promise<void> {
    if (this.#provided === undefined) return
    const { provideSchemas } = await import('./provide.ts')
    await provideSchemas(this.connection, this.#provided)
  }

  /** From now on, each request waits for the gate. */
  setGate(gate: Gate): void {
    this.#thread.setGate(async (request) => {
      const isSpared = this.sparesOwner && request.authorization === `Bearer ${this.#token}`
      return isSpared || (await gate(request))
    })
  }

  /** Tells of the requests of others than its owner. */
  onAnswer(listener: (answer: Answer) => void): void {
    this.#thread.onAnswer = (answer, authorization) => {
      if (authorization !== `Bearer ${this.#token}`) listener(answer)
    }
  }

  close(): Promise<void> {
    forgetContent(this.connection.url)
    return this.#thread.close()
  }
}
