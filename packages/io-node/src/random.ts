// Cryptographic randomness from the operating system, fetched in blocks, because a call per number is slow.

import { createRequire } from 'node:module'
import { assert } from '@actorlog/assert'
import type { Random } from '@actorlog/io-interfaces'

const POOL_WORDS = 1024

let crypto: typeof import('node:crypto') | undefined

/** Loading `node:crypto` takes a twentieth of a thread's start, and many threads draw nothing. */
function randomFillSync<View extends NodeJS.ArrayBufferView>(view: View): View {
  crypto ??= createRequire(import.meta.url)('node:crypto') as typeof import('node:crypto')
  return crypto.randomFillSync(view)
}

/** Unpredictable random numbers. */
export class NodeRandom implements Random {
  readonly #pool = new Uint32Array(POOL_WORDS)
  #used = POOL_WORDS

  next(): number {
    // 53 bits, the precision of a double between 0 and 1.
    return ((this.#word() >>> 5) * 0x400_0000 + (this.#word() >>> 6)) / 2 ** 53
  }

  below(bound: number): number {
    assert(Number.isSafeInteger(bound) && bound >= 1, 'a bound is an integer of at least 1', {
      bound,
    })
    return Math.floor(this.next() * bound)
  }

  bytes(length: number): Uint8Array {
    return randomFillSync(new Uint8Array(length))
  }

  #word(): number {
    if (this.#used === POOL_WORDS) {
      randomFillSync(this.#pool)
      this.#used = 0
    }
    const word = this.#pool[this.#used] as number
    this.#pool[this.#used++] = 0
    return word
  }
}
