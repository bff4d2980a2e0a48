// The quotas of one broker: which one applies to a client, and how much of it is used. Each is a token bucket that may
// go into debt; the time to repay the debt is the time for which the client is throttled.
import { earlierSpellingsOf } from '../authentication/earlier-spelling.ts'
import { type EarlierPrincipal, grantingSpellings } from '../authentication/principal.ts'
import { canonicalAddress } from '../authorization/address.ts'

/** Buckets are named by client ids, which clients choose freely; beyond this the oldest is dropped. */
const BUCKETS_MAX = 100_000
const SWEEP_BUCKETS_MIN = 64
const THROTTLE_MS_MAX = 2 ** 31 - 1
const LOCALHOST = ['127.0.0.1', '::1']

/** One quota, as the metadata log has it; a null name is the default entity. */
export interface Quota {
  readonly entity: readonly { readonly entityType: string; readonly entityName: string | null }[]
  readonly key: string
  readonly value: number
}

/** The quota that applies to a client, and the bucket that it shares with others under the same one. */
export interface Allowance {
  readonly perSecond: number
  readonly bucket: string
}

/** A name; null for the default entity; undefined if the entity has no such part. */
type Part = string | null | undefined

/** What is left at the time `at`, the rate at which it then filled, and how much it holds. */
interface Bucket {
  left: number
  at: number
  perSecond: number
  full: number
}

/** Quotas and their use. */
export class ClientQuotas {
  /** By key, then by `entityText`. */
  readonly #rates = new Map<string, Map<string, number>>()
  readonly #buckets = new Map<string, Bucket>()
  /** The number of buckets at which those that are full again are dropped. */
  #sweepAt = SWEEP_BUCKETS_MIN

  get bucketCount(): number {
    return this.#buckets.size
  }

  get isEmpty(): boolean {
    return this.#rates.size === 0
  }

  /** Whether any client has a quota on the time of its requests. */
  get limitsRequests(): boolean {
    return !this.isEmpty && this.#rates.has('request_percentage')
  }

  add(quota: Quota): void {
    const rates = this.#rates.get(quota.key) ?? new Map<string, number>()
    for (const text of textsOf(quota)) rates.set(text, quota.value)
    this.#rates.set(quota.key, rates)
  }

  remove(quota: Quota): void {
    const rates = this.#rates.get(quota.key)
    for (const text of textsOf(quota)) rates?.delete(text)
    if (rates?.size === 0) this.#rates.delete(quota.key)
  }

  /** The most specific quota for a user and client id, in Kafka's order. Its earlier spelling follows the user. */
  ofClient(
    key: string,
    user: string,
    clientId: string,
    earlier: readonly EarlierPrincipal[] = earlierSpellingsOf(`User:${user}`),
  ): Allowance | undefined {
    const rates = this.#rates.get(key)
    if (rates === undefined) return undefined
    const names = grantingSpellings(`User:${user}`, earlier).map((it) => it.slice('User:'.length))
    for (const userPart of [...names, null, undefined]) {
      for (const clientPart of [clientId, null, undefined]) {
        const perSecond = rates.get(entityText(userPart, clientPart))
        if (perSecond === undefined) continue
        // A default gives each user or client id a quota of its own.
        const named = entityText(
          userPart === null ? user : userPart,
          clientPart === null ? clientId : clientPart,
        )
        return { perSecond, bucket: `${key} ${named}` }
      }
    }
    return undefined
  }

  /** The quota on new connections from an address. */
  ofAddress(host: string): Allowance | undefined {
    const rates = this.#rates.get('connection_creation_rate')
    const bucket = addressText(host)
    const perSecond = rates?.get(bucket) ?? rates?.get(addressText(null))
    return perSecond === undefined ? undefined : { perSecond, bucket }
  }

  /**
   * Uses `amount`, which may be 0 or negative, and returns the milliseconds until the client is within its quota again.
   * An idle client saves up to `burstSeconds` of its quota.
   */
  use({ perSecond, bucket }: Allowance, amount: number, now: number, burstSeconds: number): number {
    const full = perSecond * burstSeconds
    const state = this.#buckets.get(bucket) ?? { left: full, at: now, perSecond, full }
    state.left = Math.min(full, state.left + ((now - state.at) / 1000) * state.perSecond) - amount
    state.at = now
    state.perSecond = perSecond
    state.full = full
    this.#buckets.set(bucket, state)
    if (this.#buckets.size >= this.#sweepAt) this.#sweep(now)
    if (this.#buckets.size > BUCKETS_MAX) {
      const [oldest = ''] = this.#buckets.keys()
      this.#buckets.delete(oldest)
    }
    return Math.min(THROTTLE_MS_MAX, Math.max(0, Math.round((-state.left / perSecond) * 1000)))
  }

  /** A full bucket is as good as none. */
  #sweep(now: number): void {
    for (const [name, { left, at, perSecond, full }] of this.#buckets)
      if (left + ((now - at) / 1000) * perSecond >= full) this.#buckets.delete(name)
    this.#sweepAt = Math.max(SWEEP_BUCKETS_MIN, 2 * this.#buckets.size)
  }
}

function textsOf({ entity }: Quota): string[] {
  const part = (type: string): Part => entity.find((it) => it.entityType === type)?.entityName
  const ip = part('ip')
  if (ip === undefined) return [entityText(part('user'), part('client-id'))]
  return (ip === 'localhost' ? LOCALHOST : [ip]).map(addressText)
}

function entityText(user: Part, clientId: Part): string {
  const text = (part: Part): string =>
    typeof part === 'string' ? `${part.length}:${part}` : `${part}`
  return `${text(user)} ${text(clientId)}`
}

function addressText(host: string | null): string {
  return host === null ? 'ip' : `ip ${canonicalAddress(host)}`
}
