// The JSON bodies of the Engine API, as far as they are read. Libraries send null for whatever they leave out.
import * as v from 'valibot'
import { EngineError, LimitError, Refusal } from './errors.ts'
import { type DeclaredImages, type Image, imageOf } from './images.ts'
import { PORTS_MAX } from './limits.ts'

/** Variables or labels, by name. */
export type Texts = Readonly<Record<string, string>>

/** A command in a container. */
export interface ProcessSpec {
  readonly words: readonly string[]
  readonly env: Texts
  /** Empty: the default of the container. */
  readonly workingDir: string
  readonly hasTty: boolean
}

/** A command of `execInContainer`. */
export interface ExecSpec extends ProcessSpec {
  /** Whether the client wants stdout (1) and stderr (2). */
  readonly isAttached: Readonly<Record<1 | 2, boolean>>
}

/** A port of the container, and the port of this machine that leads to it. The host port 0 chooses a free port. */
export interface PortBinding {
  readonly port: number
  readonly hostPort: number
}

/** A file or folder of this machine that the container can read. */
export interface Mount {
  readonly source: string
  readonly target: string
}

/** A command whose exit code says whether the container is healthy. */
export interface HealthCheck {
  readonly words: readonly string[]
  readonly intervalMs: number
  readonly timeoutMs: number
  readonly startPeriodMs: number
  readonly startIntervalMs: number
  readonly retries: number
}

/** What a request for a container asks for. */
export interface ContainerSpec extends ProcessSpec {
  readonly image: Image
  readonly hostname: string
  readonly labels: Texts
  readonly bindings: readonly PortBinding[]
  readonly mounts: readonly Mount[]
  readonly networkMode: string
  /** The aliases in each network, by the network's name or id. */
  readonly networks: Readonly<Record<string, readonly string[]>>
  readonly healthCheck: HealthCheck | undefined
  readonly stopSignal: string
  /** Negative: without end. */
  readonly stopSeconds: number
  readonly removesItself: boolean
  /** The options that have no effect here. */
  readonly ignored: readonly string[]
  /** The request's own fields, which an inspection repeats. */
  readonly given: { readonly config: object; readonly hostConfig: object }
}

const text = v.nullish(v.string(), '')
const flag = v.nullish(v.boolean(), false)
const amount = v.nullish(v.pipe(v.number(), v.minValue(0)), 0)
const list = v.nullish(v.array(v.string()), [])
const word = v.pipe(
  v.string(),
  v.transform((it) => [it]),
)
const words = v.nullish(v.union([v.array(v.string()), word]), [])
const labels = v.nullish(v.record(v.string(), text), {})
const endpoint = v.nullish(v.object({ Aliases: list }), {})
const PROCESS = { Cmd: words, Env: list, WorkingDir: text, Tty: flag }
const HOST_CONFIG = {
  PortBindings: v.nullish(
    v.record(v.string(), v.nullish(v.array(v.object({ HostPort: text })), [])),
    {},
  ),
  PublishAllPorts: flag,
  NetworkMode: text,
  AutoRemove: flag,
  Binds: list,
  Mounts: v.nullish(v.array(v.object({ Source: text, Target: text })), []),
}
const CONTAINER = v.looseObject({
  ...PROCESS,
  Image: v.pipe(v.string(), v.maxLength(512)),
  // An empty list removes the image's entry point, and null keeps it.
  Entrypoint: v.nullish(v.unwrap(words)),
  // These three have no default, since inspecting a container must not claim that its image has an empty value.
  StopSignal: v.nullish(v.string()),
  StopTimeout: v.nullish(v.number()),
  User: v.nullish(v.string()),
  Hostname: text,
  Labels: labels,
  ExposedPorts: v.nullish(v.record(v.string(), v.unknown()), {}),
  Healthcheck: v.nullish(
    v.object({
      Test: list,
      Interval: amount,
      Timeout: amount,
      StartPeriod: amount,
      StartInterval: amount,
      Retries: amount,
    }),
  ),
  HostConfig: v.nullish(v.looseObject(HOST_CONFIG), {}),
  NetworkingConfig: v.nullish(
    v.object({ EndpointsConfig: v.nullish(v.record(v.string(), endpoint), {}) }),
    {},
  ),
})
/** Docker's command line sends these unasked. */
const CLIENT_DEFAULT = v.union([
  v.object({ RestartPolicy: v.object({ Name: v.literal('no') }) }),
  v.object({ MemorySwappiness: v.literal(-1) }),
  v.object({ ConsoleSize: v.array(v.number()) }),
])
const HOST_PATH = /^([/\\]|[A-Za-z]:[/\\])/

export function containerSpec(body: unknown, declared: DeclaredImages): ContainerSpec {
  const { HostConfig: host, NetworkingConfig, ...config } = parsed(CONTAINER, body)
  const image = imageOf(config.Image, declared)
  const networkMode = ['', 'default'].includes(host.NetworkMode) ? 'bridge' : host.NetworkMode
  if (/^(none$|container:)/.test(networkMode)) throw new Refusal(`the network mode ${networkMode}`)
  const exposed = host.PublishAllPorts
    ? [...Object.keys(config.ExposedPorts), ...image.ports.map(String)]
    : []
  const bindings = bindingsOf(host.PortBindings, exposed)
  const mounts = [
    ...host.Mounts.map((it) => ({ source: it.Source, target: it.Target })),
    ...host.Binds.map((bind) => {
      const [, source = '', target = bind] =
        /^(.[^:]*|[A-Za-z]:[^:]+):(\/[^:]*)(:[\w,]*)?$/.exec(bind) ?? []
      return { source, target }
    }),
  ]
  const endpoints = Object.entries(NetworkingConfig.EndpointsConfig).map(([name, it]) => [
    name,
    it.Aliases,
  ])
  const command = [...(config.Entrypoint ?? []).filter(Boolean), ...config.Cmd]
  const hasOwnEntrypoint = config.Entrypoint && command.length > 0
  const entrypoint = image.entrypoint === undefined || hasOwnEntrypoint ? [] : [image.entrypoint]
  return {
    image,
    words: [...entrypoint, ...(command.length > 0 ? command : [image.command])],
    env: variablesOf(config.Env),
    workingDir: config.WorkingDir || (image.isEngineOnly ? image.workingDir : '/'),
    hasTty: config.Tty,
    hostname: config.Hostname,
    labels: config.Labels,
    bindings: networkMode === 'host' ? [] : bindings,
    mounts: mounts.filter(({ source }) => HOST_PATH.test(source)),
    networkMode,
    networks: { [networkMode]: [], ...Object.fromEntries(endpoints) },
    healthCheck: healthCheckOf(config.Healthcheck),
    stopSignal: config.StopSignal || 'TERM',
    stopSeconds: config.StopTimeout ?? 10,
    removesItself: host.AutoRemove,
    ignored: [
      ...Object.keys(host)
        .filter(
          (key) =>
            !(key in HOST_CONFIG) &&
            isSet(host[key]) &&
            !v.is(CLIENT_DEFAULT, { [key]: host[key] }),
        )
        .map((key) => `HostConfig.${key}`),
      // Every command here may do what root may.
      ...(/^(root|0)?(:|$)/.test(config.User ?? '') ? [] : ['User']),
      ...['OpenStdin', 'NetworkDisabled'].filter((key) => isSet(config[key])),
      ...mounts.flatMap(({ source, target }) =>
        HOST_PATH.test(source) ? [] : `the volume at ${target}`,
      ),
    ],
    given: {
      config: {
        ...config,
        Entrypoint: config.Entrypoint ?? entrypoint,
        Cmd: command.length > 0 ? config.Cmd : [image.command],
      },
      hostConfig: host,
    },
  }
}

export function execSpec(body: unknown): ExecSpec {
  const { Cmd, Env, WorkingDir, Tty, AttachStdin, AttachStdout, AttachStderr } = parsed(
    v.object({ ...PROCESS, AttachStdin: flag, AttachStdout: flag, AttachStderr: flag }),
    body,
  )
  if (Cmd.length === 0) throw new EngineError(400, 'No exec command specified')
  if (AttachStdin)
    throw new Refusal(`the standard input of ${Cmd[0]}`, "use sh -c 'echo TEXT | COMMAND'")
  // A terminal has one stream.
  const isAttached = { 1: AttachStdout, 2: Tty ? AttachStdout : AttachStderr }
  return { isAttached, words: Cmd, env: variablesOf(Env), workingDir: WorkingDir, hasTty: Tty }
}

export function isDetached(body: unknown): boolean {
  return parsed(v.object({ Detach: flag }), body).Detach
}

export function networkSpec(body: unknown): { name: string; labels: Texts } {
  const { Name, Labels } = parsed(v.object({ Name: v.string(), Labels: labels }), body)
  return { name: Name, labels: Labels }
}

export function connectionSpec(body: unknown): { container: string; aliases: string[] } {
  const { Container, EndpointConfig } = parsed(
    v.object({ Container: v.string(), EndpointConfig: endpoint }),
    body,
  )
  return { container: Container, aliases: EndpointConfig.Aliases }
}

/** The values of each filter. The API takes them as a list, or as the keys of an object. */
export function filtersOf(json: unknown): [name: string, values: string[]][] {
  const values = v.union([v.array(v.string()), v.record(v.string(), v.boolean())])
  return Object.entries(parsed(v.record(v.string(), values), json)).map(([name, it]) => [
    name,
    Array.isArray(it) ? it : Object.keys(it),
  ])
}

function parsed<Schema extends v.GenericSchema>(
  schema: Schema,
  body: unknown,
): v.InferOutput<Schema> {
  const result = v.safeParse(schema, body ?? {})
  if (result.success) return result.output
  const [issue] = result.issues
  throw new EngineError(
    400,
    `invalid request: ${v.getDotPath(issue) ?? 'the body'} is missing or has a wrong value`,
  )
}

function variablesOf(pairs: readonly string[]): Texts {
  return Object.fromEntries(
    pairs.filter((it) => it.includes('=')).map((it) => it.split(/=(.*)/s, 2)),
  )
}

function bindingsOf(
  asked: Readonly<Record<string, readonly { HostPort: string }[]>>,
  exposed: readonly string[],
): PortBinding[] {
  const named = Object.entries(asked).flatMap(([port, hosts]) => {
    const hostPorts = new Set(
      hosts.length === 0 ? [0] : hosts.map((it) => portOf(it.HostPort || '0')),
    )
    return [...hostPorts].map((hostPort) => ({ port: portOf(port), hostPort }))
  })
  const others = [...new Set(exposed.map(portOf))].filter(
    (port) => !named.some((it) => it.port === port),
  )
  if (named.length + others.length > PORTS_MAX)
    throw new LimitError(PORTS_MAX, 'ports of a container')
  return [...named, ...others.map((port) => ({ port, hostPort: 0 }))]
}

function portOf(written: string): number {
  const port = Number(/^(\d+)(\/tcp)?$/.exec(written)?.[1])
  if (port <= 65_535) return port
  throw new Refusal(`the port ${written}`, 'publish single TCP ports')
}

function healthCheckOf(
  given: v.InferOutput<typeof CONTAINER>['Healthcheck'],
): HealthCheck | undefined {
  const [form = 'NONE', ...rest] = given?.Test ?? []
  if (!given || form === 'NONE') return undefined
  return {
    words: form === 'CMD-SHELL' ? ['sh', '-c', ...rest] : rest,
    intervalMs: given.Interval / 1e6 || 30_000,
    timeoutMs: given.Timeout / 1e6 || 30_000,
    startPeriodMs: given.StartPeriod / 1e6,
    startIntervalMs: given.StartInterval / 1e6 || Math.min(5000, given.Interval / 1e6 || 5000),
    retries: given.Retries || 3,
  }
}

/** Go's client sends every field, with zeros and empty structures. */
function isSet(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null || depth > 2) return Boolean(value)
  return Object.values(value).some((it) => isSet(it, depth + 1))
}
