// The connections of one simulated client. It finds the broker, retries, and accounts for each error that it gets.
import type { Cluster } from '@actorlog/broker'
import type { ClientDoors } from '@actorlog/client'
import type { Timing } from '@actorlog/config'
import { type Api, errorCodes } from '@actorlog/protocol'
import { findCoordinatorApi, metadataApi } from '@actorlog/protocol/client'
import { RawConnection } from '../scenarios/fixtures/raw-connection.ts'
import type { Account, Period } from './account.ts'

/** What all clients of a seed share. */
export interface Setting {
  readonly cluster: Cluster
  readonly sockets: ClientDoors['sockets']
  readonly account: Account
  readonly timing: Timing
  /** All clients have the same id, as with a library's default. */
  readonly sharesIds: boolean
  /** A member fetches on its connection to the coordinator, as kafkajs may. */
  readonly sharesConnections: boolean
  /** Ends the run, for work that nobody awaits. */
  fail(error: unknown): void
  now(): number
  sleep(ms: number): Promise<void>
  pick<T>(choices: readonly T[]): T
}

export interface Place {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
}

/** With `isApart`, a partition's leader is asked on a second connection. */
type Target =
  | 'any'
  | (Place & { readonly isApart?: boolean })
  | { readonly key: string; readonly keyType: number }

export interface Answer<R> extends Period {
  readonly response: R
  readonly error: string | undefined
  readonly connection: RawConnection
}

const RETRIED =
  /COORDINATOR|LEADER|UNKNOWN_TOPIC|CONCURRENT|NOT_CONTROLLER|OFFSET_NOT_AVAILABLE|UNSTABLE/
const NAMES = new Map<unknown, string>(
  Object.entries(errorCodes).map(([name, code]) => [code, name]),
)
const WAIT_MS_MAX = 60_000

export class Caller {
  readonly setting: Setting
  readonly client: string
  readonly #connections = new Map<string, RawConnection>()

  constructor(setting: Setting, name: string) {
    this.setting = setting
    this.client = setting.sharesIds ? 'app' : name
  }

  /** Throws at an error that is neither retried nor `expected`. */
  call<Q, QI, R, RI>(
    target: Target,
    api: Api<Q, QI, R, RI>,
    version: number,
    request: NoInfer<QI>,
    expected?: RegExp,
  ): Promise<Answer<R>> {
    const { account, now } = this.setting
    return eventually(this.setting, `${api.name} of ${this.client}`, async () => {
      const connection = await this.connection(target)
      const from = now()
      const response = await connection?.call(api, version, request)
      if (connection === undefined || response === undefined) return undefined
      account.clients.add(this.client)
      const errors = errorsIn(response)
      const [error] = errors
      const answer = { from, to: now(), response, error, connection }
      for (const error of errors)
        account.may(answer, { kind: 'refused', client: this.client, api: api.name, error })
      if (error === undefined || expected?.test(error)) return answer
      if (RETRIED.test(error)) return undefined
      throw new Error(`${api.name} of ${this.client} got ${error}`)
    })
  }

  /** For a request that is wrong on purpose, whose refusal the history must have. */
  async refused<Q, QI, R, RI>(
    target: Target,
    api: Api<Q, QI, R, RI>,
    version: number,
    request: NoInfer<QI>,
    expected: RegExp,
  ): Promise<void> {
    const answer = await this.call(target, api, version, request, expected)
    const { entries } = this.setting.account
    const at = entries.findLastIndex(
      ({ fields, to }) =>
        to === answer.to && fields['client'] === this.client && fields['error'] === answer.error,
    )
    const entry = entries[at]
    if (answer.error === undefined || entry === undefined)
      throw new Error(`${api.name} was not refused`)
    entries[at] = { ...entry, isOptional: false }
  }

  /** Undefined while the broker is down. */
  async connection(target: Target): Promise<RawConnection | undefined> {
    const { cluster, sockets, sharesConnections } = this.setting
    const id = await this.#brokerOf(target)
    const isApart = !sharesConnections && target !== 'any' && 'key' in target
    const key = `${id} ${isApart} ${target !== 'any' && 'topic' in target && target.isApart === true}`
    const known = this.#connections.get(key)
    if (known?.isClosed === false) return known
    const broker = cluster.brokers.find((it) => it.id === id && it.state === 'running')
    const connection = broker && (await RawConnection.open(sockets, broker).catch(() => undefined))
    if (connection === undefined) return undefined
    // Another call may have connected meanwhile.
    if (this.#connections.get(key) !== known) {
      connection.end()
      return this.#connections.get(key)
    }
    connection.clientId = this.client
    this.#connections.set(key, connection)
    return connection
  }

  close(): void {
    for (const it of this.#connections.values())
      it[this.setting.pick(['end', 'destroy'] as const)]()
    this.#connections.clear()
  }

  async #brokerOf(target: Target): Promise<number | undefined> {
    if (target === 'any') {
      const { id, state } = this.setting.pick(this.setting.cluster.brokers)
      // A broker that is starting holds a request for longer than a session lasts.
      return state === 'running' ? id : undefined
    }
    if ('key' in target)
      return (await this.call('any', findCoordinatorApi, 2, target)).response.nodeId
    const request = { topics: [{ name: target.topic }], allowAutoTopicCreation: false }
    const { response } = await this.call('any', metadataApi, 12, request)
    return response.topics[0]?.partitions.find((it) => it.partitionIndex === target.partition)
      ?.leaderId
  }
}

/** Asks again, in virtual time, until there is a result. */
export async function eventually<T>(
  { now, sleep }: Setting,
  what: string,
  ask: () => Promise<T | undefined | false>,
): Promise<T> {
  for (const end = now() + WAIT_MS_MAX; now() < end; await sleep(100)) {
    const result = await ask()
    if (result !== undefined && result !== false) return result
  }
  throw new Error(`waited in vain for ${what}`)
}

function errorsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return []
  return Object.entries(value).flatMap(([name, it]) =>
    /errorCode$/i.test(name) && it !== 0 ? [NAMES.get(it) ?? String(it)] : errorsIn(it),
  )
}
