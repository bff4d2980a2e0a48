// Passes a request on to the engine, and its response back, as streams.
import { type IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { JSON_BYTES_MAX } from '../decisions/limits.ts'
import { bytesOf, type EngineClient } from './engine-client.ts'

/** What differs from the client's request. */
export interface Changes {
  readonly path?: string
  readonly body?: Buffer
  /** Gets the whole response of a success, before the client does. */
  readonly onSuccess?: (body: Buffer) => Promise<void> | void
  /** Gives the client another body for a success. */
  readonly rewrite?: (body: Buffer) => Promise<Buffer>
  /** The same for each line of a stream. An empty result leaves the line out. */
  readonly rewriteLine?: (line: Buffer) => Promise<Buffer>
  /** The second try, if the engine finds the changed `body` invalid. */
  readonly otherwise?: () => Changes
}

export async function forward(
  engine: EngineClient,
  request: IncomingMessage,
  response: ServerResponse,
  { path = request.url, body, onSuccess, rewrite, rewriteLine, otherwise }: Changes,
): Promise<void> {
  // This server has answered an `Expect` already.
  const { expect: _, ...given } = request.headers
  const { 'transfer-encoding': __, ...unframed } = given
  const headers = body ? { ...unframed, 'content-length': body.length } : given
  const outgoing = engine.request({ method: request.method, path, headers })
  response.on('close', () => response.writableFinished || outgoing.destroy())
  // Many clients read an early refusal only after they have sent their whole body.
  outgoing.on('close', () => request.unpipe().resume())
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    outgoing.on('response', resolve).on('error', reject)
    // The engine refuses a chunked body for some routes, even an empty body.
    if (body || !(given['transfer-encoding'] ?? given['content-length'])) outgoing.end(body)
    else request.pipe(outgoing).flushHeaders()
  })
  const { statusCode = 502, statusMessage } = answer
  if (otherwise && statusCode === 400) {
    answer.resume()
    return await forward(engine, request, response, otherwise())
  }
  const isSuccess = statusCode < 300
  const sent = (onSuccess || rewrite) && isSuccess ? await bytesOf(answer) : undefined
  if (sent) await onSuccess?.(sent)
  const whole = sent && rewrite ? await rewrite(sent) : sent
  const hasNewBody = whole !== sent || (rewriteLine !== undefined && isSuccess)
  const rawHeaders = headersWithout(answer, [
    ...(hasNewBody ? ['content-length'] : []),
    ...(response.shouldKeepAlive ? [] : ['connection', 'keep-alive']),
  ])
  // The stream of an attach has no framing, and some clients read it from their socket.
  const isFramed = answer.headers['transfer-encoding'] ?? answer.headers['content-length']
  if (!isFramed && statusCode === 200) response.useChunkedEncodingByDefault = false
  response.writeHead(statusCode, statusMessage, rawHeaders)
  if (whole) return void response.end(whole)
  // A client that waits for a container starts it only after these headers.
  if (!answer.complete) response.flushHeaders()
  if (!rewriteLine || !isSuccess) return await pipeline(answer, response)
  await pipeline(answer, (chunks) => rewrittenLines(chunks, rewriteLine), response)
}

export function respond(response: ServerResponse, status: number, json: object): void {
  response.writeHead(status, { 'Content-Type': 'application/json' })
  response.end(`${JSON.stringify(json)}\r\n`)
}

/** Makes an ordinary request of one that only offers an upgrade. Its connection ends with the response. */
export function declineUpgrade(request: IncomingMessage, client: Duplex): ServerResponse {
  delete request.headers.upgrade
  delete request.headers.connection
  const response = new ServerResponse(request)
  response.shouldKeepAlive = false
  response.assignSocket(request.socket)
  response.on('finish', () => client.end())
  // Node's server no longer serves this socket.
  client.on('drain', () => response.emit('drain')).on('error', () => client.destroy())
  client.on('end', () => client.destroy()).resume()
  return response
}

/** For a request with `Upgrade`. Each direction ends by itself, as the end of stdin must reach the container. */
export async function tunnel(
  engine: EngineClient,
  request: IncomingMessage,
  client: Duplex,
  head: Buffer,
): Promise<void> {
  const { method, url, rawHeaders, headers } = request
  const upstream = engine.connect(true).on('error', () => client.end())
  client.on('error', () => client.destroy()).on('close', () => upstream.destroy())
  const lines = rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`))
  upstream.write(`${method} ${url} HTTP/1.1\r\n${lines.join('')}\r\n`, 'latin1')
  upstream.on('end', () => client.end())
  upstream.once('data', (first: Buffer) => {
    // Without an upgrade, the client would use this connection again, and those requests would pass unseen.
    const text = first.toString('latin1')
    client.write(text.replace(/^HTTP\S+ [2-5].*\r\n/, '$&Connection: close\r\n'), 'latin1')
    upstream.pipe(client)
  })
  // Older releases of Node leave the body in the client's stream, and newer ones decode it.
  const body = await bytesOf(request)
  const isChunked = body.length > 0 && headers['transfer-encoding'] !== undefined
  const parts = isChunked ? [`${body.length.toString(16)}\r\n`, body, '\r\n0\r\n\r\n'] : [body]
  for (const part of [...parts, head]) upstream.write(part)
  client.pipe(upstream)
}

function headersWithout({ rawHeaders }: IncomingMessage, names: readonly string[]): string[] {
  return rawHeaders.filter(
    (_, at) => !names.includes(rawHeaders[at - (at % 2)]?.toLowerCase() ?? ''),
  )
}

/** Each line is a chunk of its own, since some clients parse chunks. A line beyond the bound passes as it is. */
async function* rewrittenLines(
  chunks: AsyncIterable<Buffer>,
  rewrite: (line: Buffer) => Promise<Buffer>,
): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.alloc(0)
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk])
    for (let end = rest.indexOf('\n'); end >= 0; end = rest.indexOf('\n')) {
      const line = await rewrite(rest.subarray(0, end + 1))
      if (line.length > 0) yield line
      rest = rest.subarray(end + 1)
    }
    if (rest.length <= JSON_BYTES_MAX) continue
    yield rest
    rest = Buffer.alloc(0)
  }
  if (rest.length > 0) yield rest
}
