// Makes a program's randomness deterministic: `Math.random` and the random functions of `node:crypto` draw from the
// seed of the run.
import crypto from 'node:crypto'
import type { Random } from '@actorlog/io-interfaces'
import { timedUuid } from '@actorlog/io-node/sources'

const UUID_VERSION = 0x40
const UUID_VARIANT = 0x80

type Drawn = (error: null, drawn: unknown) => void

/** Replaces Node's randomness. */
export function installChance(random: Random): void {
  Math.random = () => random.next()
  const fill = <View extends ArrayBufferView>(view: View, offset = 0, size?: number): View => {
    const all = new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
    const length = size ?? all.length - offset
    all.set(random.bytes(length), offset)
    return view
  }
  const randomUUID = (): string => {
    const bytes = Buffer.from(random.bytes(16))
    bytes[6] = ((bytes[6] as number) & 0x0f) | UUID_VERSION
    bytes[8] = ((bytes[8] as number) & 0x3f) | UUID_VARIANT
    const text = bytes.toString('hex')
    return [0, 8, 12, 16, 20].map((from, at) => text.slice(from, [8, 12, 16, 20, 32][at])).join('-')
  }
  const functions = {
    randomBytes: (size: number, drawn?: Drawn) => later(Buffer.from(random.bytes(size)), drawn),
    randomFillSync: fill,
    randomFill: (view: ArrayBufferView, ...rest: unknown[]) => {
      const drawn = rest.pop() as Drawn
      later(fill(view, ...(rest as number[])), drawn)
    },
    randomInt: (first: number, ...rest: unknown[]) => {
      const drawn = typeof rest.at(-1) === 'function' ? (rest.pop() as Drawn) : undefined
      const [from, to] = rest.length === 0 ? [0, first] : [first, Number(rest[0])]
      return later(from + random.below(to - from), drawn)
    },
    randomUUID,
    randomUUIDv7: () => timedUuid(randomUUID(), Date.now()),
  }
  Object.assign(crypto, functions)
  // `crypto.getRandomValues` is also looked up here.
  Object.defineProperties(crypto.webcrypto, {
    getRandomValues: { value: fill },
    randomUUID: { value: randomUUID, writable: true },
  })
}

/** Uses the callback if there is one, as Node does. */
function later<Value>(value: Value, drawn: Drawn | undefined): Value | undefined {
  if (drawn === undefined) return value
  process.nextTick(drawn, null, value)
  return undefined
}
