// Who may read and write which subjects. The registry has no users or rules of its own: it connects to the brokers
// with the caller's credentials, and asks what those may do with `_schemas` and with the subject's topic.

import { createHash, timingSafeEqual } from 'node:crypto'
import { ActorlogError, Client, type ClientOptions, type SaslOptions } from '@actorlog/client'
import { NodeSockets, tlsClientSockets } from '@actorlog/io-node'
import { RegistryError, SCHEMAS_TOPIC } from '../api.ts'
import { withoutContext } from '../decisions/contexts.ts'
import type { CallerOptions } from '../options.ts'

/** How long a password or a permission is taken to be still valid. A refusal is never remembered. */
const REMEMBER_MS = 5_000
const REMEMBERED_MAX = 1_000
const CHECKS_AT_ONCE_MAX = 64
const CHECK_MS = 10_000
const PASSWORD_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const

export type Operation = 'read' | 'write'

/** The sender of a request, authenticated. */
export interface Caller {
  /** Those of the subjects that it may read or write. Null stands for the registry as a whole. */
  permitted(operation: Operation, subjects: readonly (string | null)[]): Promise<Set<string | null>>
}

interface Session {
  readonly until: number
  /** By topic. Whoever may write may also read. */
  readonly allowed: Map<string, Operation>
  isAuthenticated: boolean
  checking: Promise<unknown>
}

/** Authenticates and authorizes requests. */
export class Access {
  readonly #options: CallerOptions | undefined
  readonly #sessions = new Map<string, Session>()
  #checks = 0
  #turn = 0

  constructor(options: CallerOptions | undefined) {
    this.#options = options
  }

  async caller(authorization: string | undefined): Promise<Caller> {
    const options = this.#options
    if (options === undefined || isOwner(options, authorization))
      return { permitted: async (_, subjects) => new Set(subjects) }
    const logins = loginsOf(options, authorization ?? '')
    const session = this.#session(JSON.stringify(logins))
    // One check at a time for each caller, so that its concurrent requests share the result.
    const learn = (topics: readonly string[], isKnown: () => boolean): Promise<void> => {
      const turn = session.checking.then(async () => {
        if (!isKnown()) await this.#ask(options, logins, session, topics)
      })
      session.checking = Promise.allSettled([turn])
      return turn
    }
    await learn([], () => session.isAuthenticated)
    return {
      permitted: async (operation, subjects) => {
        const allows = (topic: string): boolean =>
          [operation, 'write'].includes(session.allowed.get(topic) ?? '')
        const may = (subject: string | null): boolean => topicsOf(subject).some(allows)
        const own = [...new Set(subjects.flatMap(topicsOf))].filter((it) => it !== SCHEMAS_TOPIC)
        // The brokers log each denial, so the likelier right is asked for first.
        const questions = own.length === 1 ? [own, [SCHEMAS_TOPIC]] : [[SCHEMAS_TOPIC], own]
        for (const topics of questions)
          await learn(topics, () => topics.length === 0 || subjects.every(may))
        return new Set(subjects.filter(may))
      },
    }
  }

  #session(credentials: string): Session {
    const key = createHash('sha256').update(credentials).digest('base64')
    const now = performance.now()
    for (const [oldest, { until }] of this.#sessions) {
      if (until > now && this.#sessions.size < REMEMBERED_MAX) break
      this.#sessions.delete(oldest)
    }
    const session = this.#sessions.get(key) ?? {
      until: now + REMEMBER_MS,
      allowed: new Map(),
      isAuthenticated: false,
      checking: Promise.resolve(),
    }
    this.#sessions.set(key, session)
    return session
  }

  async #ask(
    options: CallerOptions,
    logins: readonly (SaslOptions | undefined)[],
    session: Session,
    topics: readonly string[],
  ): Promise<void> {
    if (this.#checks >= CHECKS_AT_ONCE_MAX)
      throw new RegistryError(
        'TOO_MANY_REQUESTS',
        `${CHECKS_AT_ONCE_MAX} callers are being checked already`,
      )
    this.#checks += 1
    try {
      await using client = await this.#connect(options, logins)
      for (const { name, operations } of await client.admin.describeTopicAccess(topics, {
        timeout: CHECK_MS,
      })) {
        const best = (['write', 'read'] as const).find((it) => operations.includes(it))
        if (best !== undefined) session.allowed.set(name, best)
      }
      session.isAuthenticated = true
    } catch (error) {
      if (!(error instanceof ActorlogError)) throw error
      throw new RegistryError(
        'STORE_ERROR',
        `The brokers cannot be asked about the caller: ${error.message}`,
      )
    } finally {
      this.#checks -= 1
    }
  }

  async #connect(
    options: CallerOptions,
    logins: readonly (SaslOptions | undefined)[],
  ): Promise<Client> {
    for (const sasl of logins) {
      try {
        return await Client.connect(options.bootstrapServers, {
          clientId: 'actorlog-schema-registry-caller',
          timeout: CHECK_MS,
          doors: this.#doors(options),
          ...(sasl && { sasl }),
        })
      } catch (error) {
        if (!(error instanceof ActorlogError && /SASL|INVALID_ARGUMENT/.test(error.code)))
          throw error
      }
    }
    throw new RegistryError(
      'UNAUTHORIZED',
      'Unauthorized: the brokers do not accept these credentials',
    )
  }

  /** Any broker can answer, and the addresses that they advertise may not be reachable from here. */
  #doors({ bootstrapServers, tls }: CallerOptions): NonNullable<ClientOptions['doors']> {
    const sockets = tls ? tlsClientSockets(tls === true ? {} : tls) : new NodeSockets()
    const servers = bootstrapServers.split(',').map((it) => new URL(`kafka://${it.trim()}`))
    return {
      sockets: {
        connect: (to, events) => {
          const url = servers[this.#turn++ % servers.length]
          const address = url && {
            host: url.hostname.replace(/[[\]]/g, ''),
            port: Number(url.port || 9092),
          }
          sockets.connect(address ?? to, events)
        },
      },
    }
  }
}

function isOwner({ ownerToken }: CallerOptions, authorization = ''): boolean {
  const [given, wanted] = [Buffer.from(authorization), Buffer.from(`Bearer ${ownerToken}`)]
  return (
    ownerToken !== undefined && given.length === wanted.length && timingSafeEqual(given, wanted)
  )
}

/** The ways in which the header's credentials may be valid. */
function loginsOf(
  { mechanisms }: CallerOptions,
  authorization: string,
): (SaslOptions | undefined)[] {
  if (mechanisms.length === 0) return [undefined]
  const [, scheme = '', given = ''] = /^(\w+) +(\S+)$/.exec(authorization) ?? []
  if (/^bearer$/i.test(scheme) && mechanisms.includes('OAUTHBEARER'))
    return [{ mechanism: 'OAUTHBEARER', token: given }]
  const [, username, password] =
    /^([^:]+):(.+)$/s.exec(Buffer.from(given, 'base64').toString()) ?? []
  if (!/^basic$/i.test(scheme) || username === undefined || password === undefined)
    throw new RegistryError(
      'UNAUTHORIZED',
      "Unauthorized: send a Kafka user's name and password, by basic authentication",
    )
  return PASSWORD_MECHANISMS.filter((it) => mechanisms.includes(it)).map((mechanism) => ({
    mechanism,
    username,
    password,
  }))
}

/** The topics whose ACLs apply to a subject. */
export function topicsOf(subject: string | null): string[] {
  const topic = /^([\w.-]{1,249})-(?:key|value)$/.exec(withoutContext(subject ?? ''))?.[1]
  return topic === undefined ? [SCHEMAS_TOPIC] : [topic, SCHEMAS_TOPIC]
}
