// Decides which Kafka containers keep their image, and says so: new ones, and those from before this `exec`.
import type { Report } from '../containers/report.ts'
import { keepAdvice } from '../decisions/image-layout.ts'
import { findReplaceableImage, namesImage } from '../decisions/images.ts'
import { type CreateRequest, containerObstacle } from '../decisions/replacement.ts'
import { SERVICE_LABEL } from './compose-labels.ts'
import type { ListedContainer } from './engine-client.ts'
import { volumeOwner } from './inherited-volumes.ts'
import type { ImageOptions } from './kafka-images.ts'
import { SecondBrokers } from './second-broker.ts'

/** Beyond this, the oldest container may be told of a second time. */
const TOLD_MAX = 1024

/** The Kafka containers of one `exec` that run as they are. */
export class KeptContainers {
  /** Whether a Kafka container has kept its image. */
  hasAny = false
  /** The words of `--docker-keep` that have named no Kafka container yet. */
  readonly unmatched: Set<string>
  readonly #options: ImageOptions
  readonly #report: Report
  readonly #secondBrokers: SecondBrokers
  readonly #told = new Set<string>()

  constructor(options: ImageOptions, report: Report) {
    this.#options = options
    this.#secondBrokers = new SecondBrokers(options)
    this.#report = report
    this.unmatched = new Set(options.kept)
  }

  /** Tells the reason if the new container keeps its image. */
  async keeps(request: CreateRequest, containerName: string | null): Promise<boolean> {
    const why = this.#ownReason(request, containerName) ?? (await this.#reasonOfOthers(request))
    if (why !== undefined) this.#tell(request, containerName, why)
    return why !== undefined
  }

  markTold(id: string): void {
    this.#told.add(id)
    const [oldest = ''] = this.#told
    if (this.#told.size > TOLD_MAX) this.#told.delete(oldest)
  }

  /** Compose lists a project's containers before it changes any, so this comes before a replacement. */
  async tellOfListed(all: readonly ListedContainer[]): Promise<void> {
    for (const { Id, Image } of all)
      if (Image.startsWith('sha256:') || findReplaceableImage(Image, this.#options.declared))
        await this.tellOfExisting(Id)
  }

  /** `key` is an id or a name. */
  async tellOfExisting(key: string): Promise<void> {
    if (this.#told.has(key)) return
    const { engine, declared } = this.#options
    const found = await engine
      .json<{ Id: string; Name: string; Config?: CreateRequest }>('GET', `/containers/${key}/json`)
      // The client's own request will meet the same failure.
      .catch(() => undefined)
    if (!found?.Config || this.#told.has(found.Id)) return
    const { Id, Name, Config } = found
    if (!findReplaceableImage(Config.Image, declared)) return
    this.markTold(Id)
    const why = this.#ownReason(Config, Name.slice(1))
    if (why !== undefined) return this.#tell(Config, Name.slice(1), why)
    this.hasAny = true
    const name = Config.Labels?.[SERVICE_LABEL] ?? Name.slice(1)
    this.#report.warn(
      `${name} (${Config.Image}) exists already, and keeps its image. If it is made again, it may get actorlog's image, which cannot read its data; ${keepAdvice(name)}`,
    )
  }

  #ownReason(request: CreateRequest, containerName: string | null): string | undefined {
    const names = [request.Labels?.[SERVICE_LABEL], containerName]
    const { kept } = this.#options
    const naming = kept.filter((it) => names.includes(it) || namesImage(it, request.Image))
    for (const word of naming) this.unmatched.delete(word)
    return naming.length > 0 ? '--docker-keep names it' : containerObstacle(request)
  }

  async #reasonOfOthers(request: CreateRequest): Promise<string | undefined> {
    const owner = await volumeOwner(request, this.#options)
    if (owner) return `it inherits a volume of ${owner}, which may have data of Apache Kafka`
    const broker = await this.#secondBrokers.of(request)
    return broker && `it is one node of several: ${broker} has the same ZooKeeper`
  }

  #tell({ Image, Labels }: CreateRequest, containerName: string | null, why: string): void {
    this.hasAny = true
    const name = Labels?.[SERVICE_LABEL] || containerName || 'a container'
    this.#report.warn(`${name} (${Image}) runs as it is, because ${why}`)
  }
}
