// Puts a registry together: a Kafka client, the store on it, and the HTTP application on the store.

import type { RequestListener } from 'node:http'
import { Client } from '@actorlog/client'
import { RegistryError } from './api.ts'
import { Access } from './http/access.ts'
import { type AnswerListener, requestListener } from './http/app.ts'
import type { KafkaOptions, ListenOptions } from './options.ts'
import { SchemaStore } from './store/store.ts'

/** A registry without its port. It connects when it is first used. */
export class Registry {
  readonly handle: RequestListener
  readonly #kafka: KafkaOptions
  readonly #warn: (message: string) => void
  #connected: Promise<{ client: Client; store: SchemaStore }> | undefined

  constructor(
    kafka: KafkaOptions,
    { host, hostNames = [] }: ListenOptions,
    warn: (message: string) => void,
    onAnswer?: AnswerListener,
  ) {
    this.#kafka = kafka
    this.#warn = warn
    this.handle = requestListener({
      store: () => this.store(),
      access: new Access(kafka.callers),
      hostNames,
      isOpen: !/^(localhost|::1|127\..*)$/.test(host),
      warn,
      onAnswer,
    })
  }

  /** Creates the topic and reads it, so that a fault shows before the first request. */
  async open(): Promise<void> {
    await (await this.store()).open()
  }

  async store(): Promise<SchemaStore> {
    const { bootstrapServers, client: options, defaultCompatibility } = this.#kafka
    this.#connected ??= Client.connect(bootstrapServers, {
      isTraced: false,
      clientId: 'actorlog-schema-registry',
      // Leaves a change time to reach another broker, if one has fallen silent.
      requestTimeout: '10s',
      ...options,
    }).then(
      (client) => ({ client, store: new SchemaStore(client, this.#warn, defaultCompatibility) }),
      (error: Error) => {
        this.#connected = undefined
        throw new RegistryError('STORE_ERROR', `No broker can be reached: ${error.message}`)
      },
    )
    return (await this.#connected).store
  }

  async close(): Promise<void> {
    // A connection that failed was reported to the request that needed it.
    const connected = await this.#connected?.catch(() => undefined)
    await connected?.store.close()
    await connected?.client.close({ timeout: 0 })
  }
}
