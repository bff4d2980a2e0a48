// Every source of chance that a program can draw from. A draw is never seeded or refused: a library such as nanoid
// keeps the bytes in a pool, from which other code takes its secrets.
import crypto from 'node:crypto'
import { types } from 'node:util'
import { current } from './current.ts'
import type { AnyFunction, Source } from './source.ts'

/** Tells from the arguments of a call that has succeeded whether its result depends on chance. */
type Draws = (...args: never[]) => boolean
type SigningKey = Parameters<typeof crypto.sign>[2]
type Algorithm = string | { readonly name: string }

/** The signatures and ciphers of Web Crypto whose result follows from their input. */
const REPEATABLE = /^(HMAC|KMAC\d+|RSASSA-PKCS1-v1_5|Ed25519|Ed448|AES-.*|ChaCha20-Poly1305)$/i

const ofNode = (): object => crypto
const ofWeb = (): object => crypto.webcrypto
const always: Draws = () => true

/** The sources beside `Math.random`, which `swapped.ts` replaces. */
export const CHANCE: readonly Source[] = [
  uuid(ofNode, 'randomUUID', 4),
  uuid(ofNode, 'randomUUIDv7', 7),
  uuid(ofWeb, 'randomUUID', 4),
  ...draws(ofNode, 'crypto', {
    randomBytes: always,
    pseudoRandomBytes: always,
    prng: always,
    rng: always,
    randomFill: always,
    randomFillSync: always,
    randomInt: always,
    generateKey: always,
    generateKeySync: always,
    generateKeyPair: always,
    generateKeyPairSync: always,
    generatePrime: always,
    generatePrimeSync: always,
    encapsulate: always,
    createDiffieHellman: (primeOrLength: unknown) => typeof primeOrLength === 'number',
    publicEncrypt: (key: { padding?: number }) => key.padding !== crypto.constants.RSA_NO_PADDING,
    sign: (_algorithm: unknown, _data: unknown, key: SigningKey) => signsByChance(key),
  }),
  ...draws(() => crypto.Sign.prototype, 'sign', { sign: signsByChance }),
  ...draws(() => crypto.ECDH.prototype, 'ecdh', { generateKeys: always }),
  ...draws(() => crypto.DiffieHellman.prototype, 'diffieHellman', { generateKeys: always }),
  ...draws(() => crypto.DiffieHellmanGroup?.prototype, 'diffieHellman', { generateKeys: always }),
  // The function of this name in `node:crypto` cannot be replaced, but it calls this one.
  ...draws(ofWeb, 'crypto', { getRandomValues: always }),
  ...draws(() => crypto.webcrypto.subtle, 'crypto.subtle', {
    generateKey: always,
    encapsulateBits: always,
    encapsulateKey: always,
    sign: isRandomized,
    encrypt: isRandomized,
    wrapKey: (_format: unknown, _key: unknown, _by: unknown, algorithm: Algorithm) =>
      isRandomized(algorithm),
  }),
]

/** The `Math.random` of replayed code. */
export function replayedRandom(real: () => number): () => number {
  return () => current.find?.()?.read('random', real) ?? real()
}

/** A UUID of version 7, which begins with a time. Its other digits are those of `uuid`. */
export function timedUuid(uuid: string, ms: number): string {
  const time = Math.floor(ms).toString(16).padStart(12, '0')
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuid.slice(15)}`
}

function uuid(owner: Source['owner'], key: string, version: 4 | 7): Source {
  const call = `crypto.${key}()`
  const wrap: Source['wrap'] = (real) => {
    const self = owner()
    return (...args) => {
      const replayed = current.find?.()?.uuid(call, version)
      if (replayed !== undefined) return replayed
      const drawn = String(real.apply(self, args))
      const ms = version === 7 ? current.virtualClock?.timestamp() : undefined
      return ms === undefined ? drawn : timedUuid(drawn, ms)
    }
  }
  return { owner, key, wrap }
}

function draws(owner: Source['owner'], name: string, keys: Record<string, Draws>): Source[] {
  return Object.entries(keys).map(([key, isDraw]) => ({
    owner,
    key,
    wrap: (real) => reporting(real, `${name}.${key}()`, isDraw),
  }))
}

function reporting(real: AnyFunction, call: string, isDraw: Draws): AnyFunction {
  return function (...args) {
    const result = real.apply(this, args)
    const sources = current.find?.()
    if (sources !== undefined && Reflect.apply(isDraw, undefined, args)) sources.drawn(call)
    return result
  }
}

function isRandomized(algorithm: Algorithm): boolean {
  return !REPEATABLE.test(typeof algorithm === 'string' ? algorithm : algorithm?.name)
}

/** Only EdDSA, and RSA with its usual padding, give the same signature each time. */
function signsByChance(given: SigningKey): boolean {
  const { key = given, padding } = Object(given)
  const known = types.isCryptoKey(key) ? crypto.KeyObject.from(key) : key
  const { asymmetricKeyType: type } = types.isKeyObject(known)
    ? known
    : crypto.createPrivateKey(given as Parameters<typeof crypto.createPrivateKey>[0])
  if (type === 'rsa') return padding === crypto.constants.RSA_PKCS1_PSS_PADDING
  return type !== 'ed25519' && type !== 'ed448'
}
