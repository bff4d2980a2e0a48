// The client's side of SCRAM (RFC 5802). Like Kafka, it takes names and passwords as UTF-8 without SASLprep.

import type { Random } from '@actorlog/io-interfaces'
import { ActorlogError } from '../errors.ts'
import type { PasswordSasl, ScramMechanism } from './sasl-options.ts'

/** Fewer would make an overheard exchange cheap to crack; Kafka allows 4,096 to 16,384. */
const iterationsMin = 4096
/** More would let a broker block the client. */
const iterationsMax = 1_000_000

const hashes = {
  'SCRAM-SHA-256': { hash: 'sha256', bytes: 32 },
  'SCRAM-SHA-512': { hash: 'sha512', bytes: 64 },
} as const

/** Loaded on demand: it would cost every client without SCRAM several milliseconds. */
const nodeCrypto = (): typeof import('node:crypto') => process.getBuiltinModule('node:crypto')

/** Sends one SASL message and resolves to the broker's. */
export type SaslExchange = (message: string) => Promise<string>

/** The form of a password that SCRAM works with, and that AlterUserScramCredentials sends. */
export function saltedPassword(
  mechanism: ScramMechanism,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Uint8Array {
  const { hash, bytes } = hashes[mechanism]
  return nodeCrypto().pbkdf2Sync(password, salt, iterations, bytes, hash)
}

/** Proves the password, and checks the broker's proof that it knows it too. */
export async function scram(
  mechanism: ScramMechanism,
  { username, password, tokenAuth }: PasswordSasl,
  random: Random,
  exchange: SaslExchange,
): Promise<void> {
  const { createHash, createHmac, timingSafeEqual } = nodeCrypto()
  const { hash } = hashes[mechanism]
  const hmac = (key: Uint8Array, text: string): Buffer =>
    createHmac(hash, key).update(text).digest()
  const nonce = Buffer.from(random.bytes(24)).toString('hex')
  const name = username.replaceAll('=', '=3D').replaceAll(',', '=2C')
  const first = `n=${name},r=${nonce}${tokenAuth === true ? ',tokenauth=true' : ''}`
  const challenge = await exchange(`n,,${first}`)

  const [, bothNonces = '', salt = '', count] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? []
  const iterations = Number(count)
  if (!bothNonces.startsWith(nonce)) throw distrusted('its challenge is not for this client')
  if (!(iterations >= iterationsMin && iterations <= iterationsMax)) {
    throw distrusted(`it asks for ${count} iterations`)
  }
  const salted = saltedPassword(mechanism, password, Buffer.from(salt, 'base64'), iterations)
  const final = `c=biws,r=${bothNonces}`
  const signed = `${first},${challenge},${final}`
  const clientKey = hmac(salted, 'Client Key')
  const signature = hmac(createHash(hash).update(clientKey).digest(), signed)
  const proof = Buffer.from(clientKey.map((byte, at) => byte ^ (signature[at] ?? 0)))
  const verifier = await exchange(`${final},p=${proof.toString('base64')}`)

  const received = Buffer.from(/^v=([^,]+)/.exec(verifier)?.[1] ?? '', 'base64')
  const expected = hmac(hmac(salted, 'Server Key'), signed)
  if (received.length !== expected.length || !timingSafeEqual(received, expected)) {
    throw distrusted('it does not know the password')
  }
}

function distrusted(why: string): ActorlogError {
  return new ActorlogError('SASL_AUTHENTICATION_FAILED', `the broker is not trusted: ${why}`, {
    hint: 'check the address; something else may answer in its place',
  })
}
