// Of a large collection, only the newest documents are read. An ObjectId begins with its time, so it tells which.

import { LIMITS } from '@actorlog/chaos-run/stores'
import { type Collection, type Document, ObjectId } from 'mongodb'
import { STATEMENT_MS } from './session.ts'

/** So many documents from before the run are read too. They show the fields. */
const SAMPLE = 100
const TIMED = { maxTimeMS: STATEMENT_MS }

/** Where the part that is read begins, and what the rest was like at the first look. */
interface Division {
  readonly from: ObjectId
  readonly fields: readonly string[]
  readonly rest: string
}

/** The first look at a collection decides whether it is read whole. */
export class LargeCollections {
  readonly #divisions = new Map<string, Division | undefined>()

  /** Selects the newest documents; undefined for all. A clause says why the newest are not enough. */
  async filterOf(collection: Collection, count: number): Promise<Document | string | undefined> {
    const { namespace } = collection
    if (!this.#divisions.has(namespace)) {
      const isDivided = count > LIMITS.rows && count <= LIMITS.summedRows
      this.#divisions.set(namespace, isDivided ? await divide(collection) : undefined)
    }
    const division = this.#divisions.get(namespace)
    if (division === undefined) return undefined
    return (await restOf(collection, division)) === division.rest
      ? { _id: { $gte: division.from } }
      : `it has more than ${LIMITS.rows} documents, and not only the newest have changed`
  }
}

/** Undefined without ObjectIds. A new connection must divide at the same place, so the start of the process counts. */
async function divide(collection: Collection): Promise<Division | undefined> {
  const start = ObjectId.createFromTime(Math.floor(Date.now() / 1_000 - process.uptime()))
  const sample = await collection
    .find({ _id: { $lt: start } }, { ...TIMED, sort: { _id: -1 }, limit: SAMPLE })
    .toArray()
  const from = sample.at(-1)?._id
  if (from === undefined) return undefined
  // An expression cannot name other fields.
  const fields = [...new Set(sample.flatMap(Object.keys))]
    .filter((name) => /^[^$.][^.]*$/.test(name))
    .slice(0, LIMITS.columns)
  return { from, fields, rest: await restOf(collection, { from, fields }) }
}

/** The number of the documents that are not read, and the sums of their numbers. */
async function restOf(
  collection: Collection,
  { from, fields }: Omit<Division, 'rest'>,
): Promise<string> {
  const sums = Object.fromEntries(fields.map((name, at) => [`sum${at}`, { $sum: `$${name}` }]))
  const stages = [
    { $match: { _id: { $not: { $gte: from } } } },
    { $group: { _id: null, count: { $sum: 1 }, ...sums } },
  ]
  return JSON.stringify(await collection.aggregate(stages, TIMED).toArray())
}
