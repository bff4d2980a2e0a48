// The latest records that dialogs have sent. If an answer is lost, the user may click again, and a browser may repeat
// the request by itself. Neither writes the record twice.

import { hash } from 'node:crypto'
import type { RecordMetadata } from '@actorlog/client'

const WRITES_MAX = 1000

/** One for each console. */
export class RecentWrites {
  readonly #byRequest = new Map<string, Promise<RecordMetadata>>()

  /** Calls `write`, unless it has succeeded for the same request. That text has the id of its dialog. */
  once(request: string, write: () => Promise<RecordMetadata>): Promise<RecordMetadata> {
    const key = hash('sha256', request)
    const written = this.#byRequest.get(key)?.catch(write) ?? write()
    this.#byRequest.set(key, written)
    const [oldest = ''] = this.#byRequest.keys()
    if (this.#byRequest.size > WRITES_MAX) this.#byRequest.delete(oldest)
    return written
  }
}
