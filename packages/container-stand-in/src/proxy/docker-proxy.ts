// The proxy of `exec --docker`. It changes only what concerns Kafka's images, or a mount of the engine's socket.
import type { IncomingMessage, ServerResponse } from 'node:http'
import { unescape as unescaped } from 'node:querystring'
import { listen } from '../api/listen.ts'
import { Report } from '../containers/report.ts'
import { outerZooKeeper } from '../decisions/broker-variables.ts'
import { EngineError, messageOf } from '../decisions/errors.ts'
import { REPORT_VARIABLE } from '../decisions/image-layout.ts'
import { findReplaceableImage } from '../decisions/images.ts'
import { JSON_BYTES_MAX } from '../decisions/limits.ts'
import {
  type CreateRequest,
  createRequestOf,
  replacedRequest,
  variablesOf,
} from '../decisions/replacement.ts'
import type { Texts } from '../decisions/requests.ts'
import { AskedImages } from './asked-images.ts'
import { IMAGE_ID_LABEL, PROJECT_LABEL, storedLabels } from './compose-labels.ts'
import { bytesOf } from './engine-client.ts'
import { type Changes, declineUpgrade, forward, respond, tunnel } from './forward.ts'
import { type ImageOptions, KafkaImages } from './kafka-images.ts'
import { KeptContainers } from './kept-containers.ts'
import { type ContainerNotes, newReportFolder, ReplacedContainers } from './replaced-containers.ts'
import { SocketMounts } from './socket-mounts.ts'

const LIFE_CYCLE =
  /^(?:POST \/containers\/([^/]+)\/(start|restart|stop|kill|pause|unpause)|DELETE \/containers\/([^/]+))$/
const OF_IMAGE = /^(?:GET|POST) \/images\/(.+)\/(?:tag|get|history)$/
/** The requests whose answers may name a replaced container or its image. */
const QUESTION = /^GET \/(?:events|containers\/(?:[^/]+\/)?json|images\/(.+)\/json)$/

interface ProxyOptions extends ImageOptions {
  /** For each replaced container. */
  readonly variables: Texts
  readonly warn: (message: string) => void
  readonly onNotes: (notes: ContainerNotes) => void
}

interface Target {
  /** Such as `GET /events`. */
  readonly route: string
  /** Such as `/v1.41`, or empty. */
  readonly version: string
  /** With the version. */
  readonly path: string
  readonly query: URLSearchParams
}

/** Serves the user's engine on another socket. */
export class DockerProxy {
  readonly report: Report
  readonly containers: ReplacedContainers
  readonly kept: KeptContainers
  readonly #options: ProxyOptions
  readonly #images: KafkaImages
  readonly #asked: AskedImages
  readonly #mounts: SocketMounts
  #socket = ''

  constructor(options: ProxyOptions) {
    this.#options = options
    this.report = new Report(options.warn)
    this.containers = new ReplacedContainers(options.engine, this.report, options.onNotes)
    this.kept = new KeptContainers(options, this.report)
    this.#images = new KafkaImages(options, this.report)
    this.#asked = new AskedImages(options, this.#images)
    this.#mounts = new SocketMounts(options, this.report)
  }

  /** Resolves to the function that closes the socket with all its connections. */
  serve(path: string): Promise<() => void> {
    this.#socket = path
    const answer = (request: IncomingMessage, response: ServerResponse): void =>
      void this.#route(request, response).catch((error) => this.#fail(response, error))
    return listen(path, this.report, {
      // A build may take long to send its files, and has the credentials of all registries in a header.
      limits: { requestTimeout: 0, maxHeaderSize: JSON_BYTES_MAX },
      request: answer,
      upgrade: (request, client, head) => {
        // Apache's HTTP client for Java offers an upgrade to TLS with each GET.
        if (QUESTION.test(targetOf(request).route)) answer(request, declineUpgrade(request, client))
        else tunnel(this.#options.engine, request, client, head).catch(() => client.destroy())
      },
    })
  }

  async #route(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const target = targetOf(request)
    const { route, query } = target
    const images = this.#images
    const pass = (changes: Changes = {}): Promise<void> =>
      forward(this.#options.engine, request, response, changes)
    if (route === 'POST /containers/create')
      return await pass(await this.#create(await bytesOf(request), target))
    if (QUESTION.test(route)) return await pass(await this.#answer(target))
    const skipped =
      route === 'POST /images/create' && (await images.skippedPull(query, request.headers))
    // Testcontainers for Java takes only certain statuses for a success.
    if (skipped)
      return respond(response, 200, { status: `Status: Image is up to date for ${skipped}` })
    const [, image = ''] = /^DELETE \/images\/(.+)$/.exec(unescaped(route)) ?? []
    const isForced = !/^(0|no|false|none|)$/i.test(query.get('force') ?? '')
    const removal = images.isReplaced(image) && (await images.removal(image, isForced))
    if (removal) return respond(response, ...removal)
    const saved = route === 'GET /images/get' ? query.getAll('names') : []
    for (const name of OF_IMAGE.exec(unescaped(route))?.slice(1) ?? saved)
      if (images.isReplaced(name)) await images.pull(name, query)
    const [, key, action = 'remove', removed] = LIFE_CYCLE.exec(route) ?? []
    const named = key ?? removed
    await (named === undefined ? pass() : this.#changeState(named, action, pass))
  }

  async #answer({ route, version, path, query }: Target): Promise<Changes> {
    if (route === 'GET /events') return this.#asked.events(path, query)
    if (route === 'GET /containers/json')
      return this.#asked.list(path, query, async (all) => {
        if (query.get('filters')?.includes(PROJECT_LABEL)) await this.kept.tellOfListed(all)
      })
    const [, image] = QUESTION.exec(unescaped(route)) ?? []
    if (image === undefined) return this.#asked.inspection()
    return this.#images.isReplaced(image)
      ? await this.#images.inspection(image, version, query)
      : {}
  }

  async #changeState(
    key: string,
    action: string,
    pass: (changes?: Changes) => Promise<void>,
  ): Promise<void> {
    const { containers } = this
    const starts = action === 'start' || action === 'restart'
    const container = await (starts ? containers.findOrAdopt(key) : containers.find(key))
    if (container === undefined && starts) await this.kept.tellOfExisting(key)
    if (container === undefined) return await pass()
    if (action === 'unpause') container.isCurrent = false
    else if (action !== 'start') await containers.collect(container)
    if (starts) await containers.start(container, (onSuccess) => pass({ onSuccess }))
    else await pass(action === 'remove' ? { onSuccess: () => containers.close(container) } : {})
  }

  async #create(body: Buffer, { path, query }: Target): Promise<Changes> {
    const { declared, ownImage, variables } = this.#options
    const request = createRequestOf(body)
    if (request === undefined) return { body }
    const image = findReplaceableImage(request.Image, declared)
    if (image === undefined) return await this.#mounts.changes(request, body, this.#socket)
    if (await this.kept.keeps(request, query.get('name')))
      return {
        body: (await this.#keptBody(request, query)) ?? body,
        onSuccess: (answer) => this.kept.markTold(JSON.parse(answer.toString()).Id),
      }
    this.#images.noteUse(image.reference)
    const reportFolder = newReportFolder()
    const added = { ...variables, [REPORT_VARIABLE]: reportFolder }
    const Labels = storedLabels(request.Labels ?? {}, await this.#images.ownId())
    const zooKeeper = outerZooKeeper(variablesOf(request))
    // Our image has the engine's own platform.
    query.delete('platform')
    return {
      path: `${path}?${query}`,
      body: Buffer.from(
        JSON.stringify(replacedRequest({ ...request, Labels }, image, ownImage, added)),
      ),
      onSuccess: (answer) => {
        const id: string = JSON.parse(answer.toString()).Id
        return this.containers.add({ id, image: image.reference, reportFolder, zooKeeper })
      },
    }
  }

  /** Pulls the image if necessary. Undefined unless Compose may have seen another image under that name. */
  async #keptBody(request: CreateRequest, query: URLSearchParams): Promise<Buffer | undefined> {
    const { engine, ownImage } = this.#options
    if (!this.#images.isReplaced(request.Image)) return undefined
    await this.#images.pull(request.Image, query)
    const given = request.Labels?.[IMAGE_ID_LABEL]
    if (given === undefined) return undefined
    const hasSeenOurs = given === (await engine.image(ownImage))?.Id
    if (!hasSeenOurs && !this.#images.hasSkippedPull(request.Image)) return undefined
    const Labels = {
      ...request.Labels,
      [IMAGE_ID_LABEL]: await this.#images.idForCompose(request.Image),
    }
    return Buffer.from(JSON.stringify({ ...request, Labels }))
  }

  #fail(response: ServerResponse, error: unknown): void {
    // A client may leave a stream at any time.
    if (response.headersSent || response.destroyed) return void response.destroy()
    const isOwn = error instanceof EngineError
    const message = isOwn ? error.message : `a request to Docker failed: ${messageOf(error)}`
    this.report.fail(message)
    respond(response, isOwn ? error.status : 502, { message })
  }
}

function targetOf({ method, url = '' }: IncomingMessage): Target {
  const [, version = '', path = '', search] = /^(\/v[\d.]+(?=\/))?([^?]*)(.*)$/s.exec(url) ?? []
  const query = new URLSearchParams(search)
  return { route: `${method} ${path}`, version, path: version + path, query }
}
