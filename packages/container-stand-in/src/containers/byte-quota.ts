// Bounds the bytes that all containers and requests hold together.
import { LimitError } from '../decisions/errors.ts'
import { TOTAL_BYTES_MAX } from '../decisions/limits.ts'

/** Whoever adds bytes subtracts them later. */
export class ByteQuota {
  #used = 0

  add(bytes: number): void {
    if (this.#used + bytes > TOTAL_BYTES_MAX)
      throw new LimitError(
        TOTAL_BYTES_MAX,
        'bytes of files and uploads in all containers',
        'mount large files',
      )
    this.#used += bytes
  }
}
