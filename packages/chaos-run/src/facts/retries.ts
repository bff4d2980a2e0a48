// The records whose sends failed or had no response, with their later attempts and their copies in the logs.
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { StoredRecord } from '../tap/final-logs.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import type { Send } from '../tap/sends.ts'
import type { ApplicationEvidence } from './evidence.ts'

/** One send of a record. */
export interface SendAttempt {
  readonly atMs: number
  readonly send: Send
  readonly index: number
  readonly record: RecordSummary
}

/** A record that was sent without success, and all later attempts of the same instance. */
export interface Retried {
  readonly atMs: number
  readonly first: SendAttempt
  readonly attempts: SendAttempt[]
  readonly copies: (StoredRecord & { readonly partition: number })[]
}

/**
 * Some clients give a retry a new timestamp, so equal key and value count as the same record. That does not hold for
 * a topic to which the application sends equal records on purpose: there the timestamp must be equal too.
 */
export function retriedSends(history: ApplicationHistory): readonly Retried[] {
  const sends = plainSends(history)
  if (sends.every(({ isConfirmed }) => isConfirmed)) return []
  const repeating = topicsWithRepeats(sends)
  const open = new Map<string, Retried>()
  const all: Retried[] = []
  for (const send of sends) {
    for (const [index, record] of send.records.entries()) {
      const attempt = { atMs: send.atMs, send, index, record }
      const time = repeating.has(send.topic) ? record.timestamp : ''
      const name = `${send.instance} ${send.topic} ${record.digest} ${time}`
      const earlier = open.get(name)
      if (earlier?.attempts.at(-1)?.send === send) continue
      earlier?.attempts.push(attempt)
      if (send.isConfirmed) open.delete(name)
      else if (earlier === undefined) {
        const retried = { atMs: send.atMs, first: attempt, attempts: [attempt], copies: [] }
        open.set(name, retried)
        all.push(retried)
      }
    }
  }
  return all
}

/** The same, each with its copies in the logs. */
export function retriedRecords({ history, logs }: ApplicationEvidence): readonly Retried[] {
  const all = retriedSends(history)
  if (all.length === 0) return all
  const repeating = topicsWithRepeats(plainSends(history))
  const byDigest = new Map<string, Retried[]>()
  for (const each of all) {
    const name = `${each.first.send.topic} ${each.first.record.digest}`
    if (byDigest.get(name)?.push(each) === undefined) byDigest.set(name, [each])
  }
  for (const { topic, partition, records } of logs.all) {
    for (const stored of records) {
      for (const { attempts, copies } of byDigest.get(`${topic} ${stored.digest}`) ?? []) {
        const isOwn = attempts.some(({ record }) => record.timestamp === stored.timestamp)
        if (isOwn || !repeating.has(topic)) copies.push({ ...stored, partition })
      }
    }
  }
  return all
}

function plainSends({ sends }: ApplicationHistory): readonly Send[] {
  return sends.all.filter(({ acks, isTransactional }) => acks !== 0 && !isTransactional)
}

function topicsWithRepeats(sends: readonly Send[]): ReadonlySet<string> {
  const topics = new Set<string>()
  const confirmed = new Set<string>()
  for (const { topic, instance, records, isConfirmed } of sends) {
    if (topics.has(topic)) continue
    const names = records.map(({ digest }) => `${instance} ${topic} ${digest}`)
    if (new Set(names).size < names.length || names.some((name) => confirmed.has(name)))
      topics.add(topic)
    if (isConfirmed) for (const name of names) confirmed.add(name)
  }
  return topics
}

/** The copies that these attempts wrote: another instance may have written the same record again. */
export function ownCopies({ attempts, copies }: Retried): Retried['copies'] {
  return copies.filter((copy) => attempts.some(({ record }) => record.timestamp === copy.timestamp))
}

/** Those that a producer without idempotence has sent more than once. */
export function plainRetries(evidence: ApplicationEvidence): readonly Retried[] {
  return retriedRecords(evidence).filter(
    ({ first, attempts }) => !first.send.isIdempotent && attempts.length > 1,
  )
}
