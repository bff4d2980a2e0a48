// A response that streams one JSON value per line for as long as the client reads it.

import { jsonLine } from '../../library/text/json.ts'

export const jsonLinesType = 'application/x-ndjson'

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
  const headers = { 'content-type': jsonLinesType, 'transfer-encoding': 'chunked' }
  return new Response(body, { headers })
}
