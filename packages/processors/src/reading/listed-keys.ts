// The keys of `states`: decodes the stored ones, and compares them with a prefix.

import { bytesOf, latin1, utf8Of } from '@actorlog/io-node/byte-strings'
import { invalid, messageOf } from '@actorlog/runtime/actors'
import { shownBytes } from '../keys/key-conflicts.ts'
import { keyIn } from '../records/repartition-record.ts'
import type { ProcessorSettings } from '../settings.ts'

/** For one listing. A stored key has a character per byte. */
export class ListedKeys {
  readonly #settings: ProcessorSettings
  readonly #prefix: string

  constructor(settings: ProcessorSettings, prefix: string) {
    this.#settings = settings
    this.#prefix = prefix
  }

  /** As the processor's functions get it. A key that the first input's codec refuses came from another input. */
  async decode(stored: string | null, signal: AbortSignal | undefined): Promise<unknown> {
    const { repartition, inputs, owner } = this.#settings
    if (stored === null) return null
    if (repartition !== undefined) return keyIn(stored)
    const errors: unknown[] = []
    for (const { key } of inputs) {
      try {
        await key.prepareDecode?.(bytesOf(stored), signal)
        return key.decode(bytesOf(stored))
      } catch (error) {
        errors.push(error)
      }
    }
    signal?.throwIfAborted()
    throw invalid(
      `The key ${shownBytes(stored)} of ${owner} cannot be decoded: ${messageOf(errors[0])}.`,
    )
  }

  /** For a decoded key. */
  matches(key: unknown): boolean {
    const prefix = this.#prefix
    if (prefix === '' || key === null) return prefix === ''
    if (key instanceof Uint8Array) return latin1(key).startsWith(utf8Of(prefix))
    if (typeof key !== 'object') return String(key).startsWith(prefix)
    throw invalid(`The keys of ${this.#settings.owner} are objects, which have no 'prefix'.`)
  }

  /** False only if `matches` would be. It never waits or throws. */
  readonly mayMatch = (stored: string | null): boolean => {
    const { repartition, inputs } = this.#settings
    const [{ key: codec }] = inputs
    if (this.#prefix === '' || stored === null) return true
    if (repartition !== undefined) return this.matches(keyIn(stored))
    if (codec.prepareDecode !== undefined) return true
    try {
      return this.matches(codec.decode(bytesOf(stored)))
    } catch {
      // `decode` and `matches` decide, when it is the key's turn.
      return true
    }
  }
}
