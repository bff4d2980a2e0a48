// Decides as Apache Kafka's StandardAuthorizer. ACLs are indexed by resource and principal, so a decision costs a few
// look-ups however many there are.
import { ipBits, ipRangeBits } from '@actorlog/bytes'
import { earlierSpellingsOf } from '../authentication/earlier-spelling.ts'
import { type Acl, ALLOW, type Client, Operation, PREFIXED } from './acl.ts'
import { canonicalAddress } from './address.ts'

const WILDCARD = '*'
const EVERYONE = { principal: 'User:*', grants: true }
/** No client-visible rule names it, so only wildcards and prefixes decide on a name that ends in it. */
const UNNAMED = '\u0000'

/** The broker settings of the authorizer. */
export interface AuthorizerOptions {
  /** As in `super.users`: separated by semicolons. */
  readonly superUsers: string
  readonly allowsWithoutAcl: boolean
  /** As since Kafka 4.4, a host such as `10.0.0.0/8` stands for a range of addresses. Otherwise it matches none. */
  readonly hasHostRanges?: boolean
}

/** An ACL, with the bits of its host if that is a range. */
type Entry = Acl & { readonly rangeBits?: string }

/** The ACLs of one pattern, by principal. */
type Entries = Map<string, readonly Entry[]>

/** The ACLs of one type of resource. */
interface Patterns {
  readonly literal: Map<string, Entries>
  readonly prefixed: Map<string, Entries>
  /** The number of ACLs for each length of prefix. */
  readonly prefixLengths: Map<number, number>
}

/** From weakest to strongest: the strongest verdict of all matching patterns decides. */
const Verdict = { noAcl: 0, notListed: 1, allowed: 2, denied: 3 } as const

/** A decision, and what made it. */
export interface Explanation {
  readonly isAllowed: boolean
  /** `no-match`: the resource has ACLs, but none allows this. `no-acl`: it has none. */
  readonly reason: 'super-user' | 'acl' | 'no-match' | 'no-acl'
  readonly acl?: Acl | undefined
}

/** A set of ACLs, and the decisions that follow from it. */
export class Authorizer {
  readonly #superUsers: ReadonlySet<string>
  readonly #allowsWithoutAcl: boolean
  readonly #hasHostRanges: boolean
  readonly #byType = new Map<number, Patterns>()
  /** The number of denials of each principal. */
  readonly #denials = new Map<string, number>()

  constructor({ superUsers, allowsWithoutAcl, hasHostRanges = false }: AuthorizerOptions) {
    this.#hasHostRanges = hasHostRanges
    this.#superUsers = new Set(superUsers.split(';').map((user) => user.trim()))
    this.#allowsWithoutAcl = allowsWithoutAcl
  }

  add(acl: Acl): void {
    const rangeBits = this.#hasHostRanges ? ipRangeBits(acl.host) : undefined
    const entry: Entry =
      rangeBits === undefined ? { ...acl, host: canonicalAddress(acl.host) } : { ...acl, rangeBits }
    this.#change(acl, 1, (acls) => [...acls, entry])
  }

  /** Removes an ACL that was added. */
  remove(acl: Acl): void {
    this.#change(acl, -1, (acls) => acls.filter(({ id }) => id !== acl.id))
  }

  isSuperUser({ principal, earlier = earlierSpellingsOf(principal) }: Client): boolean {
    if (this.#superUsers.has(principal)) return true
    return earlier.some((it) => it.grants && this.#superUsers.has(it.principal))
  }

  /** Whether a denial names the client in a spelling that does not follow from the text of its principal. */
  hasHiddenDenial({ principal, earlier = [] }: Client): boolean {
    const known = [principal, ...earlierSpellingsOf(principal).map((it) => it.principal)]
    return earlier.some((it) => !known.includes(it.principal) && this.#denials.has(it.principal))
  }

  allows(client: Client, operation: number, resourceType: number, name: string): boolean {
    if (this.isSuperUser(client)) return true
    const verdict = this.#verdict(client, operation, resourceType, name)
    return verdict === Verdict.noAcl ? this.#allowsWithoutAcl : verdict === Verdict.allowed
  }

  /** The decision of `allows`, with its reason. */
  explain(client: Client, operation: number, resourceType: number, name: string): Explanation {
    const isAllowed = this.allows(client, operation, resourceType, name)
    if (this.isSuperUser(client)) return { isAllowed, reason: 'super-user' }
    const matches: Acl[] = []
    const verdict = this.#verdict(client, operation, resourceType, name, matches)
    const acl = matches.find(({ permissionType }) => (permissionType === ALLOW) === isAllowed)
    if (acl !== undefined) return { isAllowed, reason: 'acl', acl }
    return { isAllowed, reason: verdict === Verdict.noAcl ? 'no-acl' : 'no-match' }
  }

  /** Whether the operation is allowed on at least one resource of the type, existing or not. */
  allowsAny(client: Client, operation: number, resourceType: number): boolean {
    if (this.allows(client, operation, resourceType, UNNAMED)) return true
    const patterns = this.#byType.get(resourceType)
    const hasAllowed = (byName: Patterns['literal'] | undefined, suffix: string): boolean => {
      for (const [name, entries] of byName ?? []) {
        const isListed = verdictOf(entries, client, operation) === Verdict.allowed
        if (isListed && this.allows(client, operation, resourceType, name + suffix)) return true
      }
      return false
    }
    return hasAllowed(patterns?.literal, '') || hasAllowed(patterns?.prefixed, UNNAMED)
  }

  #verdict(
    client: Client,
    operation: number,
    resourceType: number,
    name: string,
    matches?: Acl[],
  ): number {
    const patterns = this.#byType.get(resourceType)
    if (patterns === undefined) return Verdict.noAcl
    let verdict = Math.max(
      verdictOf(patterns.literal.get(name), client, operation, matches),
      verdictOf(patterns.literal.get(WILDCARD), client, operation, matches),
    )
    for (const length of patterns.prefixLengths.keys()) {
      if (length > name.length) continue
      const entries = patterns.prefixed.get(name.slice(0, length))
      verdict = Math.max(verdict, verdictOf(entries, client, operation, matches))
    }
    return verdict
  }

  #change(acl: Acl, count: 1 | -1, changed: (acls: readonly Entry[]) => readonly Entry[]): void {
    const { resourceType, resourceName: name, principal } = acl
    const patterns: Patterns = this.#byType.get(resourceType) ?? {
      literal: new Map(),
      prefixed: new Map(),
      prefixLengths: new Map(),
    }
    this.#byType.set(resourceType, patterns)
    const byName = acl.patternType === PREFIXED ? patterns.prefixed : patterns.literal
    const entries: Entries = byName.get(name) ?? new Map()
    const acls = changed(entries.get(principal) ?? [])
    if (acls.length > 0) entries.set(principal, acls)
    else entries.delete(principal)
    if (entries.size > 0) byName.set(name, entries)
    else byName.delete(name)
    if (acl.permissionType !== ALLOW) addToCount(this.#denials, principal, count)
    if (acl.patternType === PREFIXED) addToCount(patterns.prefixLengths, name.length, count)
  }
}

/** A key whose count falls to zero is removed. */
function addToCount<Key>(counts: Map<Key, number>, key: Key, change: number): void {
  const count = (counts.get(key) ?? 0) + change
  if (count > 0) counts.set(key, count)
  else counts.delete(key)
}

/** The ACLs that decide are added to `matches`. */
function verdictOf(
  entries: Entries | undefined,
  client: Client,
  operation: number,
  matches?: Acl[],
): number {
  if (entries === undefined) return Verdict.noAcl
  let verdict: number = Verdict.notListed
  const { principal: own, earlier = earlierSpellingsOf(own) } = client
  for (const { principal, grants } of [{ principal: own, grants: true }, EVERYONE, ...earlier]) {
    for (const acl of entries.get(principal) ?? []) {
      if (acl.host !== WILDCARD && !hasAddress(acl, canonicalAddress(client.host))) continue
      const isNamed = acl.operation === operation || acl.operation === Operation.all
      const isDenial = acl.permissionType !== ALLOW
      if (isDenial ? !isNamed : !(grants && (isNamed || implies(acl.operation, operation))))
        continue
      matches?.push(acl)
      if (isDenial) return Verdict.denied
      verdict = Verdict.allowed
    }
  }
  return verdict
}

function hasAddress({ host, rangeBits }: Entry, address: string): boolean {
  return rangeBits === undefined
    ? host === address
    : ipBits(address)?.startsWith(rangeBits) === true
}

/** Only a permission implies another; a denial does not. */
function implies(allowed: number, wanted: number): boolean {
  if (wanted === Operation.describeConfigs) return allowed === Operation.alterConfigs
  const { read, write, delete: remove, alter, describe } = Operation
  if (wanted !== describe) return false
  return allowed === read || allowed === write || allowed === remove || allowed === alter
}
