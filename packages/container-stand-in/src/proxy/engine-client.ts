// Connections to the user's engine, and the requests that actorlog itself sends there.
import {
  Agent,
  type ClientRequest,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type RequestOptions,
  request,
} from 'node:http'
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { EngineError } from '../decisions/errors.ts'
import { FILE_BYTES_MAX } from '../decisions/limits.ts'
import type { Texts } from '../decisions/requests.ts'
import type { EngineAddress } from './find-engine.ts'

const ANSWER_MS = 30_000

interface Message {
  readonly headers?: OutgoingHttpHeaders
  readonly body?: Uint8Array
  readonly signal?: AbortSignal
}

/** A line of a build or a pull. `id` names a layer. */
type Progress = Partial<Record<'stream' | 'status' | 'id', string>> & {
  readonly errorDetail?: { readonly message: string }
}

/** The fields of the engine's answer that actorlog reads. */
export interface ImageInspection {
  readonly Id: string
  readonly Architecture?: string
  readonly Manifests?: readonly { ID: string; Kind: string; Available: boolean }[] | null
  readonly RepoTags?: readonly string[] | null
  readonly Config?: {
    readonly User?: string
    readonly Volumes?: object | null
    readonly Entrypoint?: readonly string[] | null
    readonly Cmd?: readonly string[] | null
  }
}

/** An entry of the engine's list of containers. */
export interface ListedContainer {
  readonly Id: string
  /** The name that was asked for, or the image's id if that name no longer leads to it. */
  readonly Image: string
  readonly Labels?: Texts | null | undefined
}

/** Disposing it ends all its connections. */
export class EngineClient implements Disposable {
  readonly address: EngineAddress
  readonly #agent = new Agent({ keepAlive: true })

  constructor(address: EngineAddress) {
    this.address = address
    this.#agent.createConnection = () => this.connect(false)
  }

  connect(allowHalfOpen: boolean): Socket {
    const { target, tls } = this.address
    const options = { ...target, allowHalfOpen }
    return (tls ? connectTls({ ...options, ...tls }) : connect(options)).setNoDelay()
  }

  request(options: RequestOptions): ClientRequest {
    return request({ ...options, agent: this.#agent })
  }

  /** Resolves once the response begins, with any status. */
  send(method: string, path: string, { body, ...options }: Message = {}): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      this.request({ method, path, ...options })
        .on('response', resolve)
        .on('error', reject)
        .end(body)
    })
  }

  /** The body of the response; undefined for the status 404. Other failures throw. */
  async read(method: string, path: string, json?: object): Promise<Buffer | undefined> {
    const response = await this.send(method, path, {
      signal: AbortSignal.timeout(ANSWER_MS),
      headers: { 'Content-Type': 'application/json' },
      ...(json && { body: Buffer.from(JSON.stringify(json)) }),
    })
    if (response.statusCode === 404) return void response.resume()
    await expectSuccess(response)
    return await bytesOf(response)
  }

  async json<Answer>(method: string, path: string, json?: object): Promise<Answer | undefined> {
    const body = await this.read(method, path, json)
    return body && JSON.parse(body.toString())
  }

  image(reference: string): Promise<ImageInspection | undefined> {
    return this.json('GET', `/images/${encodeURI(reference)}/json`)
  }

  async hasImage(reference: string): Promise<boolean> {
    return (await this.image(reference)) !== undefined
  }

  /** Also the stopped ones. */
  async containers(filters: object = {}): Promise<ListedContainer[]> {
    const query = new URLSearchParams({ all: '1', filters: JSON.stringify(filters) })
    return (await this.json('GET', `/containers/json?${query}`)) ?? []
  }

  /** Posts a build or a pull. Their failure is a line in a response with the status 200. */
  async follow(path: string, message: Message, progress: (line: string) => void): Promise<void> {
    const input = await this.send('POST', path, message)
    await expectSuccess(input)
    for await (const line of createInterface({ input, crlfDelay: Infinity })) {
      const { stream, status, id, errorDetail }: Progress = JSON.parse(line || '{}')
      if (errorDetail) throw new EngineError(500, errorDetail.message)
      const text = stream ?? (id === undefined ? status : undefined) ?? ''
      for (const each of text.split('\n')) if (each.trim() !== '') progress(each)
    }
  }

  [Symbol.dispose](): void {
    this.#agent.destroy()
  }
}

export async function bytesOf(stream: Readable): Promise<Buffer> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of stream) {
    size += chunk.length
    if (size > FILE_BYTES_MAX) throw new EngineError(413, `a body exceeds ${FILE_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

async function expectSuccess(response: IncomingMessage): Promise<void> {
  const { statusCode = 500, headers } = response
  if (statusCode < 300) return
  const text = (await bytesOf(response)).toString().trim()
  const isJson = headers['content-type'] === 'application/json'
  throw new EngineError(statusCode, isJson ? JSON.parse(text).message : text.slice(0, 300))
}
