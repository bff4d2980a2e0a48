// The images that actorlog stands in for, and what a name and its tag mean.
import { EngineError, KEEP_DOCKER, Refusal } from './errors.ts'

interface ImageKind {
  readonly service: 'kafka' | 'schema-registry'
  /** The script that starts the service. */
  readonly command: string
  readonly port: number
  /** The first major version among the tags that has Kafka 4. */
  readonly kafka4From: number
  /** The folders that scripts change to, besides those of any Linux. */
  readonly folders: readonly string[]
  /** Where the image looks for broker settings. */
  readonly propertiesFiles: readonly string[]
  /** The variables that the image sets unless the container does. */
  readonly defaults?: Readonly<Record<string, string>>
}

/** An image under the name that a request has used. */
export interface Image extends ImageKind {
  readonly reference: string
  /** False also for a tag that is no version, such as `latest`. */
  readonly isBeforeKafka4: boolean
}

const APACHE: ImageKind = {
  service: 'kafka',
  command: '/etc/kafka/docker/run',
  port: 9092,
  kafka4From: 4,
  folders: ['/opt/kafka/bin', '/opt/kafka/config', '/etc/kafka/secrets', '/var/lib/kafka/data'],
  propertiesFiles: ['/mnt/shared/config/server.properties'],
}
const CONFLUENT: ImageKind = {
  ...APACHE,
  command: '/etc/confluent/docker/run',
  kafka4From: 8,
  folders: ['/etc/confluent/docker', '/etc/kafka/secrets', '/var/lib/kafka/data'],
  propertiesFiles: ['/etc/kafka/kafka.properties'],
}
const BITNAMI: ImageKind = {
  ...APACHE,
  command: '/opt/bitnami/scripts/kafka/run.sh',
  folders: ['/opt/bitnami/kafka/bin', '/opt/bitnami/kafka/config'],
  propertiesFiles: [
    '/bitnami/kafka/config/server.properties',
    '/opt/bitnami/kafka/config/server.properties',
  ],
}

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
  'confluentinc/cp-schema-registry': { ...CONFLUENT, service: 'schema-registry', port: 8081 },
}

const NO_ZOOKEEPER = 'its brokers need no ZooKeeper, so remove that container from the test'
/** Images that come with Kafka's, and have a better cure than Docker. */
const CURES: Readonly<Record<string, string>> = {
  'testcontainers/ryuk':
    'let TESTCONTAINERS_RYUK_DISABLED=true reach the tests; all containers end with exec',
  'confluentinc/cp-zookeeper': NO_ZOOKEEPER,
  'alpine:3.5': `if a check of Testcontainers for Java starts it, upgrade to 1.15.2 or later; otherwise ${KEEP_DOCKER}`,
  zookeeper: NO_ZOOKEEPER,
}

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

/** Throws a refusal for any other image. The tag of a declared image is the company's, and says nothing of Kafka. */
export function imageOf(reference: string, declared: DeclaredImages): Image {
  const given = partsOf(reference)
  const base = entryFor(declared, `${given.name}:${given.tag}`) ?? entryFor(declared, given.name)
  const { name, tag } = base === undefined ? given : partsOf(base)
  const kind = entryFor(IMAGES, name)
  if (kind === undefined) {
    const declare = `--testcontainers-image ${name.slice(0, 255)}=apache/kafka`
    const cure =
      entryFor(CURES, `${name}:${tag}`) ??
      entryFor(CURES, name) ??
      `${KEEP_DOCKER}; if it is a Kafka image, declare it with ${declare}`
    throw new Refusal(`the image ${reference}`, cure)
  }
  const major = Number(/^(\d+)($|[.-])/.exec(tag)?.[1])
  return { ...kind, reference, isBeforeKafka4: major < kind.kafka4From }
}

function partsOf(reference: string): { name: string; tag: string } {
  const [named = ''] = reference.split('@')
  const colon = named.lastIndexOf(':')
  if (colon <= named.lastIndexOf('/')) return { name: named, tag: 'latest' }
  return { name: named.slice(0, colon), tag: named.slice(colon + 1) }
}

/** The name may have any registry's prefix. */
function entryFor<T>(table: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.entries(table).find(([known]) => `/${name}`.endsWith(`/${known}`))?.[1]
}
