// Gives a cluster that has just started the topics, users and ACLs of its configuration file. It only adds: a topic
// that exists stays as it is, and nothing is deleted.

import type { StaticUser } from '@actorlog/access'
import type { Cluster } from '@actorlog/broker'
import type { Acl, Admin } from '@actorlog/client'
import type { ProvidedSchema } from '@actorlog/cluster-api/schemas'
import { ownConnection } from '@actorlog/listeners/clients'
import type { StartOptions } from './start-options.ts'

/** What a cluster must have. */
export interface Provision {
  readonly topics: readonly {
    readonly name: string
    readonly partitions?: number | undefined
    readonly replicas?: number | undefined
    readonly config: Readonly<Record<string, string>>
  }[]
  readonly users: readonly StaticUser[]
  readonly acls: readonly Required<Acl>[]
  /** The schema registry takes these. */
  readonly schemas?: readonly ProvidedSchema[]
}

/** Resolves when all brokers know all of it, to a warning for each topic that existed in another form. */
export async function provide(
  { provision, askedTopics = [], ownClient }: StartOptions,
  cluster: Cluster,
): Promise<string[]> {
  const { Client } = await import('@actorlog/client')
  const { awaitMetadata } = await import('@actorlog/broker')
  const listener = ownClient ?? { listener: 'PLAINTEXT' }
  const client = await Client.connect(...ownConnection(listener, cluster.listeners))
  try {
    if (provision !== undefined) await createProvision(client.admin, provision)
    await awaitMetadata(cluster)
    if (askedTopics.length === 0) return []
    return await (await import('./topic-differences.ts')).topicDifferences(
      client.admin,
      askedTopics,
    )
  } finally {
    await client.close()
  }
}

/** Creates what the flags, the variables and the file name. A topic of the flags wins over one of the file. */
export async function createAtStart(
  admin: Admin,
  { topics, provision }: Pick<StartOptions, 'topics' | 'provision'>,
): Promise<void> {
  if (topics.length > 0) await admin.createTopics([...topics], { ifNotExists: true })
  if (provision !== undefined) await createProvision(admin, provision)
}

/** Creates what is missing, and sets the passwords. */
async function createProvision(admin: Admin, { topics, users, acls }: Provision): Promise<void> {
  for (const { name, password, mechanisms } of users) {
    for (const mechanism of mechanisms) {
      if (mechanism !== 'SCRAM-SHA-256' && mechanism !== 'SCRAM-SHA-512') continue
      await admin.setUserPassword({ user: name, password, mechanism })
    }
  }
  if (acls.length > 0) await admin.createAcls(acls)
  if (topics.length === 0) return
  const wanted = topics.map(({ name, config, partitions, replicas }) => ({
    name,
    config,
    ...(partitions === undefined ? {} : { partitions }),
    ...(replicas === undefined ? {} : { replicas }),
  }))
  await admin.createTopics(wanted, { ifNotExists: true })
}
