// Looks for a second broker of a new container's ZooKeeper. Kafka's default of 3 replicas alone proves none,
// since many single brokers leave it unset. A container with another command may only make topics.
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { outerZooKeeper, settingOf } from '../decisions/broker-variables.ts'
import { findReplaceableImage } from '../decisions/images.ts'
import { type CreateRequest, variablesOf } from '../decisions/replacement.ts'
import type { Texts } from '../decisions/requests.ts'
import { composeServices } from './compose-files.ts'
import { FILES_LABEL, ONE_OFF_LABEL, PROJECT_LABEL, SERVICE_LABEL } from './compose-labels.ts'
import type { ImageOptions } from './kafka-images.ts'

const DECISIONS_MAX = 1_000
const NETWORK = v.object({ HostConfig: v.object({ NetworkMode: v.string() }) })

interface Inspection {
  readonly Name: string
  readonly Image: string
  readonly Config: CreateRequest
  readonly NetworkSettings?: { readonly Networks?: object | null }
}

/** The first service of a ZooKeeper that was asked about, and the second broker that was found for it. */
interface Decision {
  readonly service: string
  readonly found: Promise<string | undefined>
}

/**
 * One service decides for all brokers of its project and ZooKeeper. A file may show the peer of only one of them, as
 * with `extends`, and a kept broker beside a replaced broker would be a cluster of its own.
 */
export class SecondBrokers {
  readonly #options: ImageOptions
  readonly #decisions = new Map<string, Decision>()

  constructor(options: ImageOptions) {
    this.#options = options
  }

  /** Its service or name. A broker with our image does not count: `ReplacedContainers` refuses that start. */
  async of(request: CreateRequest): Promise<string | undefined> {
    const [env, labels] = [variablesOf(request), request.Labels ?? {}]
    const isOneOff = labels[ONE_OFF_LABEL] === 'True'
    if (outerZooKeeper(env) === undefined || !hasReplicas(env) || isOneOff) return undefined
    const service = labels[SERVICE_LABEL]
    if (!service) return await this.#search(request)
    const { Entrypoint, Cmd } = request
    const key = JSON.stringify([
      labels[PROJECT_LABEL],
      labels[FILES_LABEL],
      zooKeeperOf(env),
      Entrypoint,
      Cmd,
    ])
    const first = this.#decisions.get(key)
    if (first && first.service !== service) return (await first.found) && first.service
    const found = this.#search(request)
    this.#decisions.set(key, { service, found })
    const [oldest = ''] = this.#decisions.keys()
    if (this.#decisions.size > DECISIONS_MAX) this.#decisions.delete(oldest)
    return await found.catch((error: unknown) => {
      if (this.#decisions.get(key)?.found === found) this.#decisions.delete(key)
      throw error
    })
  }

  async #search(request: CreateRequest): Promise<string | undefined> {
    return (
      (await inComposeFiles(request, this.#options)) ?? (await onEngine(request, this.#options))
    )
  }
}

async function inComposeFiles(
  request: CreateRequest,
  { declared }: ImageOptions,
): Promise<string | undefined> {
  const services = await composeServices(request.Labels ?? {})
  const own = services.get(request.Labels?.[SERVICE_LABEL] ?? '')
  if (own === undefined) return undefined
  // The file may have a variable where the request has its value.
  const addresses = [own.env, variablesOf(request)].flatMap((env) => zooKeeperOf(env) ?? [])
  for (const [name, other] of services) {
    const { image = '', entrypoint, command, profiles = [], env } = other
    const isKafka = image === own.image || findReplaceableImage(image, declared) !== undefined
    const isActive = profiles.length === 0 || isDeepStrictEqual(profiles, own.profiles)
    const runsAlike = isDeepStrictEqual([entrypoint, command], [own.entrypoint, own.command])
    const isPeer = addresses.includes(zooKeeperOf(env) ?? '') && hasReplicas(env)
    if (other !== own && isKafka && isActive && runsAlike && isPeer) return name
  }
  return undefined
}

/** Many projects have the address zookeeper:2181, so the broker must run, and in the same network. */
async function onEngine(
  request: CreateRequest,
  { engine, declared }: ImageOptions,
): Promise<string | undefined> {
  const mode = v.is(NETWORK, request) ? request.HostConfig.NetworkMode : 'default'
  const network = mode === 'default' ? 'bridge' : mode
  for (const { Id, Image, Labels } of await engine.containers({ status: ['running'] })) {
    if (!findReplaceableImage(Image, declared) || isSameService(request.Labels, Labels)) continue
    const other = await engine.json<Inspection>('GET', `/containers/${Id}/json`)
    if (!other || !Object.hasOwn(other.NetworkSettings?.Networks ?? {}, network)) continue
    const env = variablesOf(other.Config)
    if (zooKeeperOf(env) !== zooKeeperOf(variablesOf(request)) || !hasReplicas(env)) continue
    const usual = (await engine.image(other.Image))?.Config
    const runsAlike = (['Entrypoint', 'Cmd'] as const).every((field) =>
      isDeepStrictEqual(request[field] ?? usual?.[field] ?? [], other.Config[field] ?? []),
    )
    if (runsAlike) return other.Name.slice(1)
  }
  return undefined
}

/** Compose makes a service's next container while the old one still runs. */
function isSameService(a: CreateRequest['Labels'], b: CreateRequest['Labels']): boolean {
  return [PROJECT_LABEL, SERVICE_LABEL].every((it) => a?.[it] !== undefined && a[it] === b?.[it])
}

function zooKeeperOf(env: Texts): string | undefined {
  return settingOf('zookeeper.connect', env)
}

function hasReplicas(env: Texts): boolean {
  return Number(settingOf('offsets.topic.replication.factor', env) ?? 3) > 1
}
