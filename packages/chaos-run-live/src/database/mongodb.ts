// Reads the collections of MongoDB through its official driver. No command here writes.

import { withDirectConnection } from '@actorlog/chaos/scenario'
import type { MongoAddress } from '@actorlog/chaos-run'
import { LIMITS } from '@actorlog/chaos-run/stores'
import { BSON, type Collection, type Document, MongoClient, MongoServerError } from 'mongodb'
import type { LargeCollections } from './large-collections.ts'
import { RESPONSE_MS, STATEMENT_MS } from './session.ts'

/** Of all collections together. Each look reads them all, the smallest first. */
const DOCUMENTS_MAX = 100_000
const SYSTEM_DATABASES = ['admin', 'config', 'local']
const TIMED = { maxTimeMS: STATEMENT_MS }

/** What one collection holds. */
export interface Contents {
  readonly name: string
  /** A clause says why they were not read. */
  readonly documents: readonly Document[] | string
  /** Only its newest documents are read. */
  readonly isPartial?: boolean
  /** The fields of its unique indexes. */
  readonly keys: readonly string[]
}

/** Connects to that server alone, whatever members it names. */
export function connectMongo({ url, user, password }: MongoAddress): Promise<MongoClient> {
  return MongoClient.connect(withDirectConnection(url), {
    ...(user && password && { auth: { username: user, password } }),
    ...{
      serverSelectionTimeoutMS: RESPONSE_MS,
      connectTimeoutMS: RESPONSE_MS,
      socketTimeoutMS: RESPONSE_MS,
    },
    // The application's options may ask for older data, or for a compressor that is not installed.
    ...{ readConcernLevel: 'local', compressors: ['none'], bsonRegExp: true },
  })
}

/** Rejects if the server cannot be asked. */
export async function isReplicaSet(address: MongoAddress): Promise<boolean> {
  const client = await connectMongo(address)
  const hello = await client
    .db('admin')
    .command({ hello: 1 })
    .finally(() => client.close())
  return 'setName' in hello
}

/** Without a `database`, those of all databases, with names such as `shop.orders`. */
export async function* contentsOf(
  client: MongoClient,
  database: string | undefined,
  large: LargeCollections,
): AsyncIterable<Contents> {
  const { isWritablePrimary } = await client.db('admin').command({ hello: 1 })
  if (!isWritablePrimary)
    throw new Error('that server of MongoDB is not the primary, so it may lack documents')
  const counted = await Promise.all(
    (await collectionsOf(client, database)).map(async (collection) => {
      // The read of its documents reports what is wrong with it, and has limits of its own.
      return { collection, count: await collection.estimatedDocumentCount(TIMED).catch(() => 0) }
    }),
  )
  const room = { documents: DOCUMENTS_MAX, bytes: LIMITS.characters }
  for (const { collection, count } of counted.sort((a, b) => a.count - b.count)) {
    const name = database === undefined ? collection.namespace : collection.collectionName
    try {
      const filter = await large.filterOf(collection, count)
      const documents =
        typeof filter === 'string' ? filter : await documentsOf(collection, filter, count, room)
      const indexes = await collection.indexes(TIMED)
      yield {
        name,
        documents,
        isPartial: filter !== undefined,
        keys: indexes.flatMap(({ unique, key }) => (unique ? Object.keys(key) : [])),
      }
    } catch (error) {
      if (!(error instanceof MongoServerError)) throw error
      yield { name, documents: error.message, keys: [] }
    }
  }
}

async function collectionsOf(
  client: MongoClient,
  database: string | undefined,
): Promise<Collection[]> {
  const all: Collection[] = []
  for (const each of database === undefined ? await databasesOf(client) : [database]) {
    const db = client.db(each)
    for await (const { name, type } of db.listCollections({}, { ...TIMED, nameOnly: true }))
      if (type !== 'view' && !name.startsWith('system.')) all.push(db.collection(name))
    if (all.length > LIMITS.tables) throw new Error(`it has more than ${LIMITS.tables} collections`)
  }
  return all
}

async function databasesOf(client: MongoClient): Promise<string[]> {
  const { databases } = await client
    .db()
    .admin()
    .listDatabases({ ...TIMED, nameOnly: true })
  return databases.map(({ name }) => name).filter((name) => !SYSTEM_DATABASES.includes(name))
}

/** Takes what it returns from `room`. */
async function documentsOf(
  collection: Collection,
  filter: Document | undefined,
  count: number,
  room: { documents: number; bytes: number },
): Promise<Contents['documents']> {
  const most = Math.min(LIMITS.rows, room.documents)
  const tooMany = `it has more than ${most} documents`
  if (filter === undefined && count > most) return tooMany
  const documents: Document[] = []
  let bytes = 0
  for await (const document of collection.find(filter ?? {}, TIMED)) {
    bytes += BSON.calculateObjectSize(document)
    if (bytes > room.bytes) return `the collections have more than ${LIMITS.characters} bytes`
    if (documents.push(document) > most) return tooMany
  }
  room.documents -= documents.length
  room.bytes -= bytes
  return documents
}
