// The images that actorlog stands in for, and what a name and its tag mean.
import { EngineError, KEEP_DOCKER, Refusal } from './errors.ts'
import { releaseOfApacheTag, releaseOfConfluentTag, releaseOfStrimziTag } from './kafka-release.ts'

/** The paths of an image's other start scripts. */
interface StartScripts {
  /** They prepare the settings and the storage, in this order, before the launch. */
  readonly steps: readonly string[]
  /** They only set up the shell. */
  readonly sourced: readonly string[]
  readonly launches: readonly string[]
  /** They run their arguments. */
  readonly entrypoints: readonly string[]
}

interface ImageKind {
  readonly service: 'kafka' | 'schema-registry' | 'zookeeper' | 'ryuk'
  /** actorlog's own image lacks the programs of this broker, so `exec --docker` runs it as it is. */
  readonly isEngineOnly?: boolean
  /** It gets the container's command, unless the request has another entry point. */
  readonly entrypoint?: string
  /** The script that starts the service. */
  readonly command: string
  readonly scripts: StartScripts
  readonly workingDir: string
  /** Where the data is unless `log.dirs` is set. */
  readonly dataFolders: readonly string[]
  readonly ports: readonly number[]
  readonly releaseOfTag: (tag: string) => string | undefined
  /** The folders that scripts change to, besides those of any Linux. */
  readonly folders: readonly string[]
  /** Where the image looks for broker settings. */
  readonly propertiesFiles: readonly string[]
  /** Files of settings that come with the image, and that a start script may name. */
  readonly sampleFiles?: readonly string[]
  /** The variables that the image sets unless the container does. */
  readonly defaults?: Readonly<Record<string, string>>
}

/** An image under the name that a request has used. */
export interface Image extends ImageKind {
  readonly reference: string
  /** The release of Kafka in the real image, such as 3.6. */
  readonly kafkaRelease: string | undefined
  /** False also for a tag that is no version, such as `latest`. */
  readonly isBeforeKafka4: boolean
  /** The `--kafka-version` that the tag selects; undefined for the default. */
  readonly kafkaVersion: '3.9' | '4.4' | undefined
}

const APACHE: ImageKind = {
  service: 'kafka',
  command: '/etc/kafka/docker/run',
  scripts: { ...scriptsIn('/etc/kafka/docker'), entrypoints: ['/__cacert_entrypoint.sh'] },
  workingDir: '/',
  dataFolders: ['/var/lib/kafka/data', '/tmp/kraft-combined-logs', '/tmp/kafka-logs'],
  ports: [9092],
  releaseOfTag: releaseOfApacheTag,
  folders: ['/opt/kafka/bin', '/opt/kafka/config', '/etc/kafka/secrets', '/var/lib/kafka/data'],
  propertiesFiles: ['/mnt/shared/config/server.properties'],
}
const CONFLUENT: ImageKind = {
  ...APACHE,
  command: '/etc/confluent/docker/run',
  scripts: scriptsIn('/etc/confluent/docker'),
  workingDir: '/home/appuser',
  releaseOfTag: releaseOfConfluentTag,
  folders: ['/etc/confluent/docker', '/etc/kafka/secrets', '/var/lib/kafka/data'],
  propertiesFiles: ['/etc/kafka/kafka.properties'],
}
const BITNAMI: ImageKind = {
  ...APACHE,
  command: '/opt/bitnami/scripts/kafka/run.sh',
  scripts: {
    steps: ['/opt/bitnami/scripts/kafka/setup.sh'],
    sourced: [],
    launches: ['/opt/bitnami/scripts/kafka/run.sh', '/run.sh'],
    entrypoints: ['/opt/bitnami/scripts/kafka/entrypoint.sh', '/entrypoint.sh'],
  },
  dataFolders: ['/bitnami/kafka/data'],
  folders: ['/opt/bitnami/kafka/bin', '/opt/bitnami/kafka/config'],
  propertiesFiles: [
    '/bitnami/kafka/config/server.properties',
    '/opt/bitnami/kafka/config/server.properties',
  ],
}
const STRIMZI: ImageKind = {
  ...APACHE,
  isEngineOnly: true,
  workingDir: '/opt/kafka',
  releaseOfTag: releaseOfStrimziTag,
  propertiesFiles: [],
  sampleFiles: ['/opt/kafka/config/server.properties', '/opt/kafka/config/kraft/server.properties'],
}
const REDPANDA: ImageKind = {
  ...APACHE,
  isEngineOnly: true,
  entrypoint: '/entrypoint.sh',
  command: 'redpanda start',
  ports: [9092, 8081, 8082, 9644],
  // Redpanda still serves the old versions of requests that Kafka 4 has removed.
  releaseOfTag: () => '3.9',
  folders: ['/etc/redpanda', '/var/lib/redpanda/data'],
  propertiesFiles: [],
}
const ZOOKEEPER: ImageKind = { ...CONFLUENT, service: 'zookeeper', ports: [2181] }
const RYUK: ImageKind = {
  ...APACHE,
  service: 'ryuk',
  command: '/bin/ryuk',
  ports: [8080],
  folders: [],
}

/** actorlog's own image has the paths of all these. */
export const KAFKA_KINDS: readonly ImageKind[] = [APACHE, CONFLUENT, BITNAMI]

const IMAGES: Readonly<Record<string, ImageKind>> = {
  'apache/kafka': APACHE,
  'apache/kafka-native': APACHE,
  'confluentinc/cp-kafka': CONFLUENT,
  'confluentinc/cp-server': CONFLUENT,
  'confluentinc/confluent-local': {
    ...CONFLUENT,
    defaults: {
      KAFKA_LISTENERS: 'PLAINTEXT://localhost:29092,PLAINTEXT_HOST://0.0.0.0:9092',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
    },
  },
  'bitnami/kafka': BITNAMI,
  'bitnamilegacy/kafka': BITNAMI,
  'confluentinc/cp-schema-registry': { ...CONFLUENT, service: 'schema-registry', ports: [8081] },
  'redpandadata/redpanda': REDPANDA,
  'vectorized/redpanda': REDPANDA,
  'strimzi-test-container/test-container': STRIMZI,
  'strimzi/kafka': STRIMZI,
  'ogunalp/kafka-native': {
    ...STRIMZI,
    command: '/work/kafka',
    workingDir: '/work',
    folders: ['/work'],
  },
  'confluentinc/cp-zookeeper': ZOOKEEPER,
  zookeeper: ZOOKEEPER,
  'testcontainers/ryuk': RYUK,
  // A company's mirror may drop the publisher.
  ryuk: RYUK,
}

const NO_CHECKS = `if a check of Testcontainers for Java starts it, set checks.disable=true in ~/.testcontainers.properties; otherwise ${KEEP_DOCKER}`
/** Images that come with Kafka's, and have a better cure than Docker. */
const CURES: Readonly<Record<string, string>> = {
  'alpine:3.5': NO_CHECKS,
  'alpine:3.14': NO_CHECKS,
}

/** Their other images are no brokers that start like those above. `library` has Docker's official images. */
const PUBLISHERS: readonly string[] = [
  ...Object.keys(IMAGES).flatMap((name) => name.split('/').slice(0, -1)),
  ...[
    'library',
    'apicurio',
    'debezium',
    'landoop',
    'lensesio',
    'spotify',
    'provectuslabs',
    'kafbat',
  ],
  ...[
    'shopify',
    'localstack',
    'keycloak',
    'minio',
    'mockserver',
    'wiremock',
    'elasticsearch',
    'mssql',
  ],
]

/** A company's own images: for each name, the image that it is built from. */
export type DeclaredImages = Readonly<Record<string, string>>

/** Reads words of the form `OWN=KNOWN[:TAG]`. */
export function declaredImages(words: readonly string[]): DeclaredImages {
  return Object.fromEntries(
    words.map((word) => {
      const [, own = '', known = ''] = /^([^=\s]+)=([^=\s]+)$/.exec(word) ?? []
      if (entryFor(IMAGES, partsOf(known).name) !== undefined) return [own, known]
      const names = Object.keys(IMAGES).join(', ')
      throw new EngineError(
        400,
        `'${word}' must have the form OWN=KNOWN, where KNOWN is one of ${names}`,
      )
    }),
  )
}

/** The tag of a declared image is the company's, and says nothing of Kafka. */
export function findImage(reference: string, declared: DeclaredImages): Image | undefined {
  const given = partsOf(reference)
  const base = entryFor(declared, `${given.name}:${given.tag}`) ?? entryFor(declared, given.name)
  const { name, tag } = base === undefined ? given : partsOf(base)
  const kind = entryFor(IMAGES, name)
  const kafkaRelease = kind?.releaseOfTag(tag)
  const kafkaVersion = versionOfRelease(kafkaRelease, tag)
  return (
    kind && {
      ...kind,
      reference,
      kafkaRelease,
      kafkaVersion,
      isBeforeKafka4: kafkaVersion === '3.9',
    }
  )
}

/** A tag with only a major version, such as `4`, does not say that the image has Kafka 4.4. */
function versionOfRelease(release: string | undefined, tag: string): Image['kafkaVersion'] {
  if (release === undefined) return undefined
  const [major = 0, minor = 0] = release.split('.').map(Number)
  if (major < 4) return '3.9'
  return (major > 4 || minor >= 4) && /^\D*\d+\.\d|kafka-\d+\.\d/.test(tag) ? '4.4' : undefined
}

/** Undefined unless actorlog's own image can take this image's place on a real engine. */
export function findReplaceableImage(
  reference: string,
  declared: DeclaredImages,
): Image | undefined {
  const image = findImage(reference, declared)
  return image?.service === 'kafka' && !image.isEngineOnly ? image : undefined
}

/** Throws a refusal for any other image. */
export function imageOf(reference: string, declared: DeclaredImages): Image {
  const image = findImage(reference, declared)
  if (image !== undefined) return image
  const { name, tag } = partsOf(reference)
  const declaration = PUBLISHERS.includes(name.split('/').at(-2) ?? 'library')
    ? ''
    : `; if it is built from an image that actorlog knows, name that image, as in --testcontainers-image ${name.slice(0, 255)}=apache/kafka (with the jar: in actorlog.args)`
  const cure = entryFor(CURES, `${name}:${tag}`) ?? KEEP_DOCKER + declaration
  throw new Refusal(`the image ${reference}`, cure)
}

/** Whether a user's word means this image. A word without a slash, such as `kafka`, must be the whole name. */
export function namesImage(word: string, reference: string): boolean {
  const { name, tag } = partsOf(reference)
  const short = word.replace(/^docker\.io\//, '')
  return [reference, name, `${name}:${tag}`].some(
    (it) => it === short || (short.includes('/') && it.endsWith(`/${short}`)),
  )
}

/** One spelling for all names of a tag or digest, as the engine prints it. */
export function usualReference(reference: string): string {
  const { name, tag } = partsOf(reference.replace(/^(index\.)?docker\.io\//, ''))
  const [, digest] = reference.split('@')
  return digest === undefined ? `${name}:${tag}` : `${name}@${digest}`
}

function scriptsIn(folder: string): StartScripts {
  const paths = (...names: string[]): string[] => names.map((name) => `${folder}/${name}`)
  return {
    steps: paths('configure', 'ensure'),
    sourced: paths('bash-config', 'configureDefaults'),
    launches: paths('launch'),
    entrypoints: [],
  }
}

export function partsOf(reference: string): { name: string; tag: string } {
  const [named = ''] = reference.split('@')
  const colon = named.lastIndexOf(':')
  if (colon <= named.lastIndexOf('/')) return { name: named, tag: 'latest' }
  return { name: named.slice(0, colon), tag: named.slice(colon + 1) }
}

/** The name may have any registry's prefix. */
function entryFor<T>(table: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.entries(table).find(([known]) => `/${name}`.endsWith(`/${known}`))?.[1]
}
