// A container that mounts the engine's socket goes round the proxy. It gets ours instead, where that is safe.
import { existsSync, realpathSync } from 'node:fs'
import { hostname } from 'node:os'
import { posix } from 'node:path'
import * as v from 'valibot'
import type { Report } from '../containers/report.ts'
import { findImage } from '../decisions/images.ts'
import { type CreateRequest, variablesOf } from '../decisions/replacement.ts'
import { SERVICE_LABEL } from './compose-labels.ts'
import type { EngineClient, ImageInspection } from './engine-client.ts'
import type { Changes } from './forward.ts'
import type { ImageOptions } from './kafka-images.ts'

const USUAL_SOCKETS = ['/var/run/docker.sock', '/run/docker.sock']
const COMPOSE = /^(compose|docker-compose|docker compose)( |$)/
/** Where our socket is mounted a second time, only to have the engine check its path. */
const CHECKED_TARGET = '/run/actorlog-proxy.sock'
const MOUNT = v.looseObject({ Source: v.nullish(v.string(), '') })
const FIELDS = v.object({
  User: v.nullish(v.string()),
  AttachStdout: v.nullish(v.boolean()),
  HostConfig: v.looseObject({
    AutoRemove: v.nullish(v.boolean()),
    Binds: v.nullish(v.array(v.string()), []),
    Mounts: v.nullish(v.array(MOUNT), []),
  }),
})

/** Changes the request for a container with the engine's socket, or warns of it. */
export class SocketMounts {
  readonly #options: ImageOptions
  readonly #report: Report

  constructor(options: ImageOptions, report: Report) {
    this.#options = options
    this.#report = report
  }

  /** `body` has the bytes of `request`. */
  async changes(request: CreateRequest, body: Buffer, proxySocket: string): Promise<Changes> {
    const { engine, declared } = this.#options
    const parsed = v.safeParse(FIELDS, request)
    // Ryuk removes containers after the proxy's end.
    const isRyuk =
      findImage(request.Image, declared)?.service === 'ryuk' ||
      request.Labels?.['org.testcontainers.ryuk'] !== undefined
    if (!parsed.success || isRyuk) return { body }
    const { HostConfig } = parsed.output
    const binds = HostConfig.Binds.filter((it) => isSocketOf(engine, it.split(':')[0] ?? ''))
    const mounts = HostConfig.Mounts.filter((it) => isSocketOf(engine, it.Source))
    if (binds.length + mounts.length === 0) return { body }
    const unchanged = (): Changes => {
      const name = request.Labels?.[SERVICE_LABEL] ?? `a container of ${request.Image}`
      this.#report.warn(
        `${name} has the engine's own socket, so any Kafka container that it starts keeps its image; for ComposeContainer of Testcontainers, use withLocalCompose(true)`,
      )
      return { body }
    }
    // Our socket ends with `exec`, so the container must end with its command.
    const isAttached = parsed.output.AttachStdout && HostConfig.AutoRemove
    if (!isAttached && !isOfTestcontainers(request)) return unchanged()
    const image = await engine.image(request.Image)
    // The engine will refuse it, and the client asks again after a pull.
    if (!image) return { body }
    // Another user may not write to our socket, and any program but Compose may change its user.
    if (!isOfTestcontainers(request) && !runsCompose(request, image)) return unchanged()
    const isRoot = /^((root|0)(:.*)?)?$/.test(parsed.output.User || image.Config?.User || '')
    if (!isRoot || !(await isOnThisMachine(engine))) return unchanged()
    // Only `Binds` has modes such as z.
    // For a missing path there, the engine would make a folder. In `Mounts`, it refuses the path.
    const Binds = HostConfig.Binds.map((it) =>
      binds.includes(it) ? [proxySocket, ...it.split(':').slice(1)].join(':') : it,
    )
    const Mounts = [
      ...HostConfig.Mounts.map((it) => (mounts.includes(it) ? { ...it, Source: proxySocket } : it)),
      ...(mounts.length > 0 ? [] : [{ Type: 'bind', Source: proxySocket, Target: CHECKED_TARGET }]),
    ]
    const changed = { ...request, HostConfig: { ...HostConfig, Binds, Mounts } }
    return { body: Buffer.from(JSON.stringify(changed)), otherwise: unchanged }
  }
}

/** An entry point of the image comes first, and may be a script that changes the user. */
function runsCompose({ Entrypoint, Cmd }: CreateRequest, { Config }: ImageInspection): boolean {
  const [program = '', first = ''] = [Entrypoint ?? Config?.Entrypoint ?? [], Cmd ?? []]
    .flat()
    .filter(Boolean)
  return COMPOSE.test(`${posix.basename(program)} ${first}`)
}

/** The container in which Testcontainers runs Compose. */
function isOfTestcontainers(request: CreateRequest): boolean {
  return request.Labels?.['org.testcontainers'] === 'true' && 'COMPOSE_FILE' in variablesOf(request)
}

async function isOnThisMachine(engine: EngineClient): Promise<boolean> {
  if (process.platform !== 'linux' || !('path' in engine.address.target)) return false
  return (await engine.json<{ Name?: string }>('GET', '/info'))?.Name === hostname()
}

function isSocketOf({ address: { target } }: EngineClient, source: string): boolean {
  const path = posix.normalize(source)
  if (!('path' in target) || process.platform !== 'linux') return USUAL_SOCKETS.includes(path)
  if (!existsSync(path)) return USUAL_SOCKETS.includes(path)
  return posix.isAbsolute(path) && realpathSync(path) === realpathSync(target.path)
}
