// In lists, inspections and events, a replaced container has the image that the client has asked for.
import * as v from 'valibot'
import { namesImage, partsOf, usualReference } from '../decisions/images.ts'
import type { CreateRequest } from '../decisions/replacement.ts'
import { filtersOf, type Texts } from '../decisions/requests.ts'
import { SERVICE_LABEL, shownLabels } from './compose-labels.ts'
import type { ListedContainer } from './engine-client.ts'
import type { Changes } from './forward.ts'
import type { ImageOptions, KafkaImages } from './kafka-images.ts'

const EVENT = v.pipe(
  v.string(),
  v.parseJson(),
  v.looseObject({
    Type: v.string(),
    Actor: v.looseObject({
      ID: v.optional(v.string()),
      Attributes: v.record(v.string(), v.string()),
    }),
  }),
)
const TIME = /"timeNano":\d+/

interface Shown {
  readonly Image: string
  readonly ImageID: string | undefined
  readonly Labels: Texts
}

type Listed = ListedContainer & { readonly Names?: readonly string[] }

/** Each public method says how a request and the engine's answer change. */
export class AskedImages {
  readonly #options: ImageOptions
  readonly #images: KafkaImages

  constructor(options: ImageOptions, images: KafkaImages) {
    this.#options = options
    this.#images = images
  }

  inspection(): Changes {
    return {
      rewrite: async (body) => {
        const found: { Id: string; Name?: string; Config?: CreateRequest } = JSON.parse(
          body.toString(),
        )
        const shown =
          found.Config && (await this.#shown({ ...found.Config, Id: found.Id }, found.Name))
        if (!shown) return body
        const { ImageID, ...fields } = shown
        const Config = { ...found.Config, ...fields }
        return jsonOf({ ...found, ...(ImageID && { Image: ImageID }), Config })
      },
    }
  }

  /** `onListed` gets the engine's own entries. */
  list(
    path: string,
    query: URLSearchParams,
    onListed: (all: readonly ListedContainer[]) => Promise<void>,
  ): Changes {
    const { ancestor = [], ...filters } = filtersIn(query)
    const limit = Number(query.get('limit'))
    const rewrite = async (body: Buffer): Promise<Buffer> => {
      let all: Listed[] = JSON.parse(body.toString()) ?? []
      if (ancestor.length > 0)
        all = (await this.#descendants(all, ancestor)).slice(0, limit > 0 ? limit : undefined)
      await onListed(all)
      const shown: (Shown | undefined)[] = []
      for (const each of all) shown.push(await this.#shown(each, each.Names?.[0]))
      if (ancestor.length === 0 && !shown.some(Boolean)) return body
      return jsonOf(all.map((each, at) => ({ ...each, ...shown[at] })))
    }
    if (ancestor.length === 0) return { rewrite }
    const wider = withFilters(query, filters)
    wider.delete('limit')
    // With a limit, the engine lists stopped containers too.
    if (limit > 0) wider.set('all', '1')
    return { path: `${path}?${wider}`, rewrite }
  }

  events(path: string, query: URLSearchParams): Changes {
    const { ownImage } = this.#options
    const filters = filtersIn(query)
    const names = filters['image'] ?? []
    const isNamed = (image: string): boolean =>
      names.length === 0 || names.includes(image) || names.includes(partsOf(image).name)
    const rewriteLine = async (line: Buffer): Promise<Buffer> => {
      const parsed = v.safeParse(EVENT, line.toString())
      if (!parsed.success) return line
      const event = parsed.output
      const { ID: Id = '', Attributes } = event.Actor
      const { image: Image = '', name = '' } = Attributes
      const isOfOwn = partsOf(event.Type === 'image' ? name : Image).name === partsOf(ownImage).name
      const shown = await this.#shown({ Id, Image, Labels: Attributes }, name)
      if (isOfOwn && !isNamed(shown?.Image ?? '') && !isNamed(Image || name)) return Buffer.alloc(0)
      if (!shown) return line
      const Actor = { ...event.Actor, Attributes: { ...shown.Labels, image: shown.Image } }
      const text = JSON.stringify({
        ...event,
        ...('from' in event && { from: shown.Image }),
        Actor,
      })
      // The time in nanoseconds has more digits than a number keeps.
      return Buffer.from(`${text.replace(TIME, TIME.exec(line.toString())?.[0] ?? '')}\n`)
    }
    if (names.length === 0) return { rewriteLine }
    const wider = withFilters(query, { ...filters, image: [...names, partsOf(ownImage).name] })
    return { path: `${path}?${wider}`, rewriteLine }
  }

  async #shown(container: ListedContainer, name = ''): Promise<Shown | undefined> {
    const { engine, ownImage, kept } = this.#options
    const Image = this.#images.askedImage(container)
    if (Image === undefined) return undefined
    const stored = container.Labels ?? {}
    const names = [stored[SERVICE_LABEL], name.replace(/^\//, '')]
    const isKept = kept.some((it) => names.includes(it) || namesImage(it, Image))
    const [own, kafka] = await Promise.all([engine.image(ownImage), engine.image(Image)])
    const kafkaId = kafka && (await this.#images.idForCompose(Image))
    const Labels = shownLabels(stored, isKept ? undefined : own?.Id, kafkaId)
    return { Image, ImageID: (kafka ?? own)?.Id, Labels }
  }

  /** The engine decides for all other containers. */
  async #descendants(all: readonly Listed[], ancestors: readonly string[]): Promise<Listed[]> {
    const { engine } = this.#options
    const ofEngine = new Set((await engine.containers({ ancestor: ancestors })).map((it) => it.Id))
    const found: Listed[] = []
    for (const each of all) {
      const asked = this.#images.askedImage(each)
      if (asked ? await this.#descends(asked, ancestors) : ofEngine.has(each.Id)) found.push(each)
    }
    return found
  }

  async #descends(asked: string, ancestors: readonly string[]): Promise<boolean> {
    const { engine, ownImage } = this.#options
    const history = await engine.json<{ Id: string }[]>(
      'GET',
      `/images/${encodeURI(asked)}/history`,
    )
    const ids = [(await engine.image(ownImage))?.Id, ...(history ?? []).map((it) => it.Id)]
    for (const name of ancestors) {
      if (usualReference(name) === usualReference(asked)) return true
      // The engine's filter passes over a name that is invalid.
      const image = await engine.image(name).catch(() => undefined)
      if (image && ids.includes(image.Id)) return true
    }
    return false
  }
}

/** Malformed filters are the engine's to refuse. */
function filtersIn(query: URLSearchParams): Record<string, string[]> {
  try {
    return Object.fromEntries(filtersOf(JSON.parse(query.get('filters') || '{}')))
  } catch {
    return {}
  }
}

function withFilters(query: URLSearchParams, filters: Record<string, string[]>): URLSearchParams {
  const changed = new URLSearchParams(query)
  changed.set('filters', JSON.stringify(filters))
  return changed
}

function jsonOf(value: object): Buffer {
  return Buffer.from(`${JSON.stringify(value)}\n`)
}
