// A response that streams one JSON value per line for as long as the client reads it.

import { onAbort } from '@actorlog/client'
import { jsonLine } from '@actorlog/user-io/text'
import { httpErrorOf } from './http-error.ts'

export const jsonLinesType = 'application/x-ndjson'

const headers = { 'content-type': jsonLinesType, 'transfer-encoding': 'chunked' }

/** A client with more unread data than this is disconnected. */
const unreadBytesMax = 1024 * 1024

/** Calls `subscribe` at once; the function that it returns is called when the response ends, for whatever reason. */
export function jsonLines(
  signal: AbortSignal,
  subscribe: (send: (value: unknown) => void, end: () => void) => () => void,
): Response {
  let isOpen = true
  let unsubscribe: (() => void) | undefined
  const finish = (last: () => void = () => {}): void => {
    if (!isOpen) return
    isOpen = false
    unsubscribe?.()
    last()
  }
  const start = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
    const end = (): void => finish(() => controller.close())
    const send = (value: unknown): void => {
      if (!isOpen) return
      controller.enqueue(Buffer.from(jsonLine(value)))
      if ((controller.desiredSize ?? 0) >= 0) return
      finish(() => controller.error(new Error('the client reads too slowly')))
    }
    unsubscribe = subscribe(send, end)
    if (!isOpen) unsubscribe()
    if (signal.aborted) end()
    else signal.addEventListener('abort', end, { once: true })
  }
  const body = new ReadableStream<Uint8Array>(
    { start, cancel: () => finish() },
    new ByteLengthQueuingStrategy({ highWaterMark: unreadBytesMax }),
  )
  return new Response(body, { headers })
}

/** The lines that `write` sends, each when the client has room for it. A failure is the last line, as `{ error }`. */
export function jsonLinesFrom(
  signal: AbortSignal,
  write: (send: (value: unknown) => Promise<void>) => Promise<void>,
): Response {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
  const writer = writable.getWriter()
  const send = (value: unknown): Promise<void> =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted()
      const unlisten = onAbort(signal, () => reject(signal.reason))
      writer
        .write(Buffer.from(jsonLine(value)))
        .then(resolve, reject)
        .finally(unlisten)
    })
  write(send)
    .catch((cause: unknown) => {
      const { message, code, hint } = httpErrorOf(cause)
      return send({ error: message, code, hint })
    })
    .then(() => writer.close())
    // The client has gone.
    .catch(() => {})
  return new Response(readable, { headers })
}
