// The entries of a partition's LMDB file, and the check that they are the ones that were saved.
//
//   key `o`         the token of the task that opened it last
//   key `c`         its Checkpoint, and the sets of headers that entries refer to, as JSON
//   key `e<key>`    the number of the entry's headers (2 bytes), and its value
//
// LMDB takes keys of up to 1,978 bytes. A longer one is cut, and followed by its hash; its rest precedes the value.
import { createHash } from 'node:crypto'
import { bytesOf, hashOf } from '@actorlog/io-node/byte-strings'
import type { Stored } from '../program/program.ts'
import { expect, readLmdbFile } from './lmdb-file.ts'
import type { Checkpoint } from './partition-store.ts'

/** The value of the key `c`. Earlier releases write neither of the last two. */
export interface Meta {
  readonly checkpoint?: Checkpoint
  readonly headers: Stored['headers'][]
  /** Of the JSON of `headers`. */
  readonly headersHash?: number | undefined
  /** The sum of the entries' numbers of headers. */
  readonly numbersSum?: number | undefined
}

export const OWNER: Buffer = Buffer.from('o')
export const META: Buffer = Buffer.from('c')
export const ENTRY = 'e'
export const HEAD_BYTES = 1024

export function emptyMeta(): Meta {
  return { headers: [], numbersSum: 0 }
}

export function diskKeyOf(key: string): Buffer {
  if (key.length < HEAD_BYTES) return bytesOf(ENTRY + key)
  const hash = createHash('sha256').update(key, 'latin1').digest()
  return Buffer.concat([bytesOf(ENTRY + key.slice(0, HEAD_BYTES)), hash])
}

export function diskValueOf(key: string, headers: number, value: string): Buffer {
  const rest = key.length < HEAD_BYTES ? '' : `\0\0\0\0${key.slice(HEAD_BYTES)}`
  const bytes = bytesOf(`${rest}\0\0${value}`)
  if (rest !== '') bytes.writeUInt32BE(rest.length - 4, 0)
  bytes.writeUInt16BE(headers, rest.length)
  return bytes
}

/** Where the number of the headers is in the value of this key. */
export function numberPlaceOf(key: string): number {
  return key.length < HEAD_BYTES ? 0 : 4 + key.length - HEAD_BYTES
}

/** The key of an entry. */
export function keyIn(diskKey: Buffer, value: Buffer): string {
  const head = diskKey.toString('latin1', 1, 1 + HEAD_BYTES)
  return head.length < HEAD_BYTES
    ? head
    : head + value.toString('latin1', 4, 4 + value.readUInt32BE(0))
}

/** Reads the whole file, and yields now and then. Throws a DamageError unless it holds what its checkpoint says. */
export function* checkDataFile(fd: number): Generator<void> {
  let meta = emptyMeta()
  const found = { count: 0, checksum: 0, numbersSum: 0 }
  yield* readLmdbFile(fd, (diskKey, value) => {
    if (diskKey[0] !== ENTRY.charCodeAt(0)) {
      if (diskKey.equals(META)) meta = metaIn(value)
      else expect(diskKey.equals(OWNER), 'it has foreign keys')
      return
    }
    const isLong = diskKey.length > HEAD_BYTES
    expect(value.length >= (isLong ? 6 : 2), 'a value is cut short')
    const key = keyIn(diskKey, value)
    const at = numberPlaceOf(key)
    expect(at + 2 <= value.length && (!isLong || diskKeyOf(key).equals(diskKey)), 'a key is wrong')
    const number = value.readUInt16BE(at)
    expect(number < meta.headers.length, 'an entry has no headers')
    found.count++
    found.numbersSum += number
    found.checksum = (found.checksum + hashOf(value.toString('latin1', at + 2), hashOf(key))) | 0
  })
  const { checkpoint: { count = 0, checksum = 0 } = {}, numbersSum = found.numbersSum } = meta
  const isSame = count === found.count && checksum === found.checksum
  expect(isSame && numbersSum === found.numbersSum, 'its entries are not those that were saved')
}

function metaIn(value: Buffer): Meta {
  let meta: Meta | null = null
  try {
    meta = JSON.parse(value.toString())
  } catch {
    // Reported below.
  }
  const isMeta = Array.isArray(meta?.headers) && /^\d+$/.test(meta.checkpoint?.offset ?? '')
  expect(meta !== null && isMeta, 'its checkpoint cannot be read')
  const hash = hashOf(JSON.stringify(meta.headers))
  expect(hash === (meta.headersHash ?? hash), 'its headers are not those that were saved')
  return meta
}
