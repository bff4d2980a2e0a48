// Decrypts the private key of a JKS entry. jks-js can too, but takes every key other than EC and DSA for RSA.

import { createHash, createPrivateKey } from 'node:crypto'
import forge from 'node-forge'

/** Of the salt before the key, of the checksum after it, and of each block of the key stream: a SHA-1 digest. */
const DIGEST_BYTES = 20
const KEY_PROTECTOR = '1.3.6.1.4.1.42.2.17.1.1'

/** The key in an entry's EncryptedPrivateKeyInfo, as PEM; undefined if the password is wrong. */
export function decryptJksKey(entry: Buffer, password: string): string | undefined {
  const stored = encryptedDataIn(entry)
  const secret = Buffer.from(password, 'utf16le').swap16()
  const digestOf = (bytes: Buffer): Buffer =>
    createHash('sha1').update(secret).update(bytes).digest()
  const key = Buffer.from(stored.subarray(DIGEST_BYTES, -DIGEST_BYTES))
  let block = stored.subarray(0, DIGEST_BYTES)
  for (const [at, byte] of key.entries()) {
    if (at % DIGEST_BYTES === 0) block = digestOf(block)
    key[at] = byte ^ block.readUInt8(at % DIGEST_BYTES)
  }
  if (!digestOf(key).equals(stored.subarray(-DIGEST_BYTES))) return undefined
  const parsed = createPrivateKey({ key, format: 'der', type: 'pkcs8' })
  return String(parsed.export({ type: 'pkcs8', format: 'pem' }))
}

function encryptedDataIn(entry: Buffer): Buffer {
  const partsOf = (node?: forge.asn1.Asn1): forge.asn1.Asn1[] =>
    Array.isArray(node?.value) ? node.value : []
  const [algorithm, data] = partsOf(forge.asn1.fromDer(entry.toString('binary')))
  const id = partsOf(algorithm)[0]?.value
  if (typeof id !== 'string' || typeof data?.value !== 'string') throw new Error('malformed key')
  if (forge.asn1.derToOid(id) !== KEY_PROTECTOR) throw new Error('unsupported key protection')
  return Buffer.from(data.value, 'binary')
}
