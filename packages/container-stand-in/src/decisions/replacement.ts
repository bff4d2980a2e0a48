// Decides whether `exec --docker` gives a Kafka container our image, and how its request then changes.
import { settingOfVariable } from '@actorlog/config'
import * as v from 'valibot'
import { isPartOfCluster, settingOf } from './broker-variables.ts'
import {
  JAVA_PROGRAMS,
  OTHER_PROGRAMS,
  REPLACED_LABEL,
  REPLACED_VARIABLE,
  REPORT_VARIABLE,
} from './image-layout.ts'
import type { Image } from './images.ts'
import type { Texts } from './requests.ts'

const words = v.nullish(v.union([v.array(v.string()), v.string()]))
const REQUEST = v.looseObject({
  Image: v.string(),
  Env: v.nullish(v.array(v.string())),
  Cmd: words,
  Entrypoint: words,
  WorkingDir: v.nullish(v.string()),
  Labels: v.nullish(v.record(v.string(), v.string())),
  Healthcheck: v.nullish(v.looseObject({ Test: words })),
})
const CLASS_SETTING = /\.(class|classes|class\.name|reporters)$/
const KAFKA_CLASS = /^(org\.apache\.)?kafka\./
const OTHER_CUB = /^(?!kafka-ready$)[a-z-]+$/
/** Our script of that name only lets a module's start script go on. */
const ZOOKEEPER = 'zookeeper-server-start'

type Words = readonly string[] | string | null | undefined

/** The body of a request for a container. It keeps its other fields too. */
export interface CreateRequest {
  readonly Image: string
  readonly Env?: readonly string[] | null | undefined
  readonly Cmd?: Words
  readonly Entrypoint?: Words
  readonly WorkingDir?: string | null | undefined
  readonly Labels?: Texts | null | undefined
  readonly Healthcheck?: { readonly Test?: Words } | null | undefined
}

/** Undefined for a malformed body, which is the engine's to refuse. */
export function createRequestOf(body: Buffer): CreateRequest | undefined {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), REQUEST), body.toString())
  return parsed.success ? parsed.output : undefined
}

export function variablesOf({ Env }: CreateRequest): Texts {
  return Object.fromEntries(
    (Env ?? []).flatMap((pair) => (pair.includes('=') ? [pair.split(/=(.*)/s, 2)] : [])),
  )
}

/** Undefined unless `exec --docker` has given this container our image. */
export function replacementOf(
  config: CreateRequest,
): { image: string; reportFolder: string } | undefined {
  const { [REPLACED_VARIABLE]: image, [REPORT_VARIABLE]: reportFolder } = variablesOf(config)
  return image && reportFolder ? { image, reportFolder } : undefined
}

/** Why our image cannot do the container's work, as far as its request shows that. */
export function containerObstacle(request: CreateRequest): string | undefined {
  const { Entrypoint, Cmd, Healthcheck } = request
  const env = variablesOf(request)
  const called = [Entrypoint, Cmd, Healthcheck?.Test]
    .flatMap((each) => each ?? [])
    .flatMap((text) => text.split(/[\s;&|()'"`]+/))
    .map((word) => word.replace(/^(.*\/)?s?bin\/|^\.\/|\.sh$/g, ''))
  const ofCub = called.find((word, at) => called[at - 1] === 'cub' && OTHER_CUB.test(word))
  const missing =
    [...JAVA_PROGRAMS, ...OTHER_PROGRAMS, ZOOKEEPER].find((it) => called.includes(it)) ??
    (ofCub && `cub ${ofCub}`)
  if (missing !== undefined) return `it needs ${missing}, which actorlog's image lacks`
  if (env['CONNECT_BOOTSTRAP_SERVERS']) return 'it has the settings of Kafka Connect'
  return brokerObstacle(env, new Map())
}

/** The same by a broker's settings. A start script or a file may add settings, so the image asks this again. */
export function brokerObstacle(env: Texts, file: ReadonlyMap<string, string>): string | undefined {
  const replicas = Number(settingOf('offsets.topic.replication.factor', env, file))
  const hasZooKeeper = settingOf('zookeeper.connect', env, file) !== undefined
  if (isPartOfCluster(env, file) || (hasZooKeeper && replicas > 1))
    return 'it is one node of several'
  const ofVariables = Object.entries(env).map(([name, value]) => [
    settingOfVariable(name.replaceAll('-', '___')),
    value,
  ])
  const plugIn = [...file, ...ofVariables]
    .flatMap(([name = '', value = '']) => (CLASS_SETTING.test(name) ? value.split(',') : []))
    .map((name) => name.trim())
    .find((name) => name !== '' && !KAFKA_CLASS.test(name))
  if (plugIn !== undefined) return `it has the Java plug-in ${plugIn.slice(0, 200)}`
  const options = `${env['KAFKA_OPTS']} ${env['EXTRA_ARGS']}`
  return options.includes('-javaagent:') ? 'it has a Java agent' : undefined
}

/** `variables` are those of `exec`. The container's own variables win over them. */
export function replacedRequest(
  request: CreateRequest,
  image: Image,
  ownImage: string,
  variables: Texts,
): CreateRequest {
  const own = variablesOf(request)
  const added = Object.entries({
    ...image.defaults,
    ...(image.kafkaVersion && { ACTORLOG_KAFKA_VERSION: image.kafkaVersion }),
    ...(image.kafkaRelease && { ACTORLOG_REPLACED_RELEASE: image.kafkaRelease }),
    ...variables,
    [REPLACED_VARIABLE]: image.reference,
  }).flatMap(([name, value]) => (name in own ? [] : `${name}=${value}`))
  return {
    ...request,
    ...(!hasCommand(request) && { Cmd: [image.command] }),
    Image: ownImage,
    Env: [...(request.Env ?? []), ...added],
    Labels: { ...request.Labels, [REPLACED_LABEL]: image.reference },
    WorkingDir: request.WorkingDir || image.workingDir,
  }
}

function hasCommand({ Entrypoint, Cmd }: CreateRequest): boolean {
  return Boolean(Entrypoint?.length || Cmd?.length)
}
