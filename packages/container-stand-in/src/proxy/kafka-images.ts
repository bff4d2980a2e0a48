// Answers for the images that the proxy replaces. If the engine has such an image, its own answers hold.
// If it lacks the image, ours answers under that name, so that no client pulls it.
import type { IncomingHttpHeaders } from 'node:http'
import type { Report } from '../containers/report.ts'
import { EngineError, messageOf } from '../decisions/errors.ts'
import { IMAGE_HOME, REPLACED_LABEL } from '../decisions/image-layout.ts'
import {
  type DeclaredImages,
  findReplaceableImage,
  namesImage,
  partsOf,
  usualReference,
} from '../decisions/images.ts'
import type { CreateRequest } from '../decisions/replacement.ts'
import type { ClientConfig } from './client-config.ts'
import type { EngineClient, ImageInspection, ListedContainer } from './engine-client.ts'
import type { Changes } from './forward.ts'

/** Beyond this, the oldest name is forgotten. */
const NAMES_MAX = 1024

/** Which images are replaced, by which, and on which engine. */
export interface ImageOptions {
  readonly engine: EngineClient
  /** The tag of our image. */
  readonly ownImage: string
  /** For when the command has removed that image, as by a prune. */
  readonly buildOwnImage: () => Promise<void>
  readonly declared: DeclaredImages
  /** The images, containers and Compose services of `--docker-keep`. */
  readonly kept: readonly string[]
  readonly config: ClientConfig
}

/** What a client has done with a name, as far as it knows. */
interface NameUse {
  readonly isRemoved: boolean
  /** A pull that the client has asked for is 'skipped' until the image is needed as it is. */
  readonly pull?: 'skipped' | 'tried'
  /** Those of a pull that was left out, in case the image is needed after all. */
  readonly credentials?: string | string[] | undefined
}

/** The Kafka images as the clients of one `exec` know them. */
export class KafkaImages {
  readonly #options: ImageOptions
  readonly #report: Report
  readonly #uses = new Map<string, NameUse>()
  #build: Promise<void> | undefined
  /** Whether a client has asked for the manifests of an image. */
  #usesManifests = false

  constructor(options: ImageOptions, report: Report) {
    this.#options = options
    this.#report = report
  }

  isReplaced(reference: string): boolean {
    const { declared, kept } = this.#options
    const isKept = kept.some((it) => namesImage(it, reference))
    return !isKept && findReplaceableImage(reference, declared) !== undefined
  }

  /** The image that was asked for, if the container has ours in its place. A commit hands labels on to other images. */
  askedImage({ Image, Labels }: ListedContainer): string | undefined {
    return Image.startsWith('sha256:') || this.#isOwn(Image) ? Labels?.[REPLACED_LABEL] : undefined
  }

  /** The id of our image, which the engine then has. */
  async ownId(): Promise<string | undefined> {
    const { engine, ownImage, buildOwnImage } = this.#options
    const image = await engine.image(ownImage)
    if (image) return image.Id
    this.#build ??= buildOwnImage().finally(() => {
      this.#build = undefined
    })
    await this.#build
    return (await engine.image(ownImage))?.Id
  }

  /** What Compose takes for the image's id. Newer releases ask for its manifests, and take the one that was pulled. */
  async idForCompose(reference: string): Promise<string | undefined> {
    const path = `/images/${encodeURI(reference)}/json${this.#usesManifests ? '?manifests=1' : ''}`
    const image = await this.#options.engine.json<ImageInspection>('GET', path)
    return image?.Manifests?.find((it) => it.Kind === 'image' && it.Available)?.ID ?? image?.Id
  }

  async inspection(reference: string, version: string, query: URLSearchParams): Promise<Changes> {
    const { engine, ownImage } = this.#options
    this.#usesManifests ||= query.has('manifests')
    if (await engine.hasImage(reference)) {
      if (!(await this.#replacedContainerOf(reference))) return {}
      // Compose hands only the volumes of the image on to the next container.
      return rewriting(({ Config }) => ({
        Config: { ...Config, Volumes: { ...Config?.Volumes, [IMAGE_HOME]: {} } },
      }))
    }
    const name = usualReference(reference)
    if (this.#uses.get(name)?.isRemoved || (await this.#hasKeptContainer(reference))) return {}
    await this.ownId()
    return {
      // Without the query, there are no manifests, and every Compose takes our image's id.
      path: `${version}/images/${ownImage}/json`,
      ...rewriting(() => ({ RepoTags: name.includes('@') ? [] : [name] })),
    }
  }

  /** The name of the image, if its pull is left out. */
  async skippedPull(
    query: URLSearchParams,
    headers: IncomingHttpHeaders,
  ): Promise<string | undefined> {
    const [from, tag] = [query.get('fromImage') ?? '', query.get('tag')]
    const reference = tag ? `${partsOf(from).name}${tag.includes(':') ? '@' : ':'}${tag}` : from
    if (!this.isReplaced(reference)) return undefined
    // `inspection` calls this image missing, so only a real pull lets the client go on.
    const isMissing = !(await this.#options.engine.hasImage(reference))
    if (isMissing && (await this.#hasKeptContainer(reference))) return undefined
    this.#note(reference, {
      isRemoved: false,
      pull: 'skipped',
      credentials: headers['x-registry-auth'],
    })
    return usualReference(reference)
  }

  noteUse(reference: string): void {
    this.#note(reference, { ...this.#uses.get(usualReference(reference)), isRemoved: false })
  }

  /** The status and body of a removal, where the engine would answer otherwise only because of us. */
  async removal(reference: string, isForced: boolean): Promise<[number, object] | undefined> {
    const name = usualReference(reference)
    const image = await this.#options.engine.image(reference)
    const user = isForced ? undefined : await this.#replacedContainerOf(reference)
    if (user && (image?.RepoTags?.length ?? 0) <= 1) {
      const id = (image?.Id ?? (await this.ownId()))?.replace('sha256:', '').slice(0, 12)
      const message = `conflict: unable to remove repository reference "${reference}" (must force) - container ${user.Id.slice(0, 12)} is using its referenced image ${id}`
      return [409, { message }]
    }
    const wasUsed = this.#uses.get(name)?.isRemoved === false
    if (image || wasUsed) this.#note(reference, { isRemoved: true })
    return !image && wasUsed ? [200, [{ Untagged: name }]] : undefined
  }

  /** Whether the client believes that it has pulled this image. */
  hasSkippedPull(reference: string): boolean {
    return this.#uses.get(usualReference(reference))?.pull !== undefined
  }

  /** The client was told that the engine has this image, or has its newest version. */
  async pull(reference: string, asked: URLSearchParams): Promise<void> {
    const { engine, config } = this.#options
    const use = this.#uses.get(usualReference(reference))
    const hasImage = await engine.hasImage(reference)
    if (hasImage && use?.pull !== 'skipped') return
    this.#report.warn(`pulling ${reference}, which is needed as it is`)
    const { name, tag } = partsOf(reference)
    const query = new URLSearchParams({
      fromImage: name,
      tag: reference.split('@')[1] ?? tag,
      platform: asked.get('platform') ?? '',
    })
    const headers = {
      'X-Registry-Auth': use?.credentials || (await config.pullCredentials(reference)),
    }
    await engine
      .follow(`/images/create?${query}`, { headers }, () => {})
      .catch((error: unknown) => {
        const message = `${reference} was not pulled: ${messageOf(error)}; pull it before exec`
        if (!hasImage) throw new EngineError(400, message)
        this.#report.warn(message)
      })
    if (use?.pull) this.#note(reference, { ...use, pull: 'tried' })
  }

  #note(reference: string, use: NameUse): void {
    this.#uses.set(usualReference(reference), use)
    const [oldest = ''] = this.#uses.keys()
    if (this.#uses.size > NAMES_MAX) this.#uses.delete(oldest)
  }

  async #replacedContainerOf(reference: string): Promise<ListedContainer | undefined> {
    for (const each of await this.#options.engine.containers()) {
      const asked = this.askedImage(each)
      if (asked && usualReference(asked) === usualReference(reference)) return each
    }
    return undefined
  }

  /** With the tag of any build. */
  #isOwn(image: string): boolean {
    return partsOf(image).name.split('/').at(-1) === partsOf(this.#options.ownImage).name
  }

  async #configOf(id: string): Promise<CreateRequest | undefined> {
    const path = `/containers/${id}/json`
    return (await this.#options.engine.json<{ Config?: CreateRequest }>('GET', path))?.Config
  }

  async #hasKeptContainer(reference: string): Promise<boolean> {
    for (const { Id, Image } of await this.#options.engine.containers()) {
      const config = Image.startsWith('sha256:') ? await this.#configOf(Id) : undefined
      if (usualReference(config?.Image ?? Image) === usualReference(reference)) return true
    }
    return false
  }
}

function rewriting(fields: (image: ImageInspection) => Partial<ImageInspection>): Changes {
  return {
    async rewrite(body) {
      const image: ImageInspection = JSON.parse(body.toString())
      return Buffer.from(JSON.stringify({ ...image, ...fields(image) }))
    },
  }
}
