// The credentials that one SASL listener accepts, from its configuration and from the metadata, and the cryptography
// that checks them.
import { createHash, createHmac, pbkdf2Sync, randomBytes, timingSafeEqual } from 'node:crypto'
import type {
  SaslEnvironment,
  SaslMechanism,
  ScramAccount,
  ScramMechanism,
  ScramSecret,
  StaticUser,
} from '@actorlog/access'
import { nanoid } from 'nanoid'
import type { BrokerView } from '../view/broker-view.ts'
import { ownerSpellings, storedScramSecret, storedToken } from './stored-credentials.ts'

const HASHES = {
  'SCRAM-SHA-256': { name: 'sha256', bytes: 32 },
  'SCRAM-SHA-512': { name: 'sha512', bytes: 64 },
} as const
const ITERATIONS = 4096
/** Deriving a secret takes milliseconds of the broker's thread, so this many are kept. */
const DERIVED_MAX = 10_000

/** Nonces and salts come from the system, not from the seeded Random door: they must not be predictable. */
export class Credentials implements SaslEnvironment {
  readonly #view: BrokerView
  readonly #users: readonly StaticUser[]
  readonly #derived = new Map<string, ScramSecret>()

  constructor(view: BrokerView, users: readonly StaticUser[]) {
    this.#view = view
    this.#users = users
  }

  hash(mechanism: ScramMechanism, bytes: Uint8Array | string): Uint8Array {
    return createHash(HASHES[mechanism].name).update(bytes).digest()
  }

  hmac(mechanism: ScramMechanism, key: Uint8Array, text: string): Uint8Array {
    return createHmac(HASHES[mechanism].name, key).update(text).digest()
  }

  areEqual(a: Uint8Array, b: Uint8Array): boolean {
    return a.length === b.length && timingSafeEqual(a, b)
  }

  nonce(): string {
    return nanoid(24)
  }

  isPlainPassword(user: string, password: string): boolean {
    const known = this.#password(user, 'PLAIN')
    const digest = (text: string): Uint8Array => this.hash('SCRAM-SHA-256', text)
    return this.areEqual(digest(known ?? ''), digest(password)) && known !== undefined
  }

  plainPrincipal(user: string): string | undefined {
    return this.#users.find(({ name }) => name === user)?.principal
  }

  scramUser(mechanism: ScramMechanism, user: string): ScramAccount | undefined {
    const password = this.#password(user, mechanism)
    const secret =
      storedScramSecret(this.#view, mechanism, user) ??
      (password === undefined ? undefined : this.#derive(mechanism, user, password))
    return secret && { secret, identity: { principal: `User:${user}` } }
  }

  scramToken(mechanism: ScramMechanism, tokenId: string): ScramAccount | undefined {
    const token = storedToken(this.#view, tokenId)
    if (token === undefined || token.expiresAtMs <= this.#view.timestamp) return undefined
    const { owner, password, expiresAtMs } = token
    const earlier = ownerSpellings(this.#view, owner)
    return {
      secret: this.#derive(mechanism, tokenId, password),
      identity: { principal: owner, earlier, expiresAtMs, isDelegationToken: true },
    }
  }

  #password(user: string, mechanism: SaslMechanism): string | undefined {
    return this.#users.find((it) => it.name === user && it.mechanisms.includes(mechanism))?.password
  }

  #derive(mechanism: ScramMechanism, name: string, password: string): ScramSecret {
    const key = JSON.stringify([mechanism, name, password])
    const known = this.#derived.get(key)
    if (known !== undefined) return known
    const hash = HASHES[mechanism]
    const salt = randomBytes(24)
    const salted = pbkdf2Sync(password, salt, ITERATIONS, hash.bytes, hash.name)
    const secret = {
      salt,
      iterations: ITERATIONS,
      storedKey: this.hash(mechanism, this.hmac(mechanism, salted, 'Client Key')),
      serverKey: this.hmac(mechanism, salted, 'Server Key'),
    }
    if (this.#derived.size >= DERIVED_MAX) this.#derived.clear()
    this.#derived.set(key, secret)
    return secret
  }
}
