// The meaning of image names, and the addresses that listeners advertise.
import t from 'tap'
import { declaredImages, findReplaceableImage, imageOf } from './images.ts'
import { planListeners } from './listeners.ts'

t.test('a tag says whether its Kafka is before 4.0', async (t) => {
  const declared = declaredImages(['acme/bus=apache/kafka', 'acme/bus:old=confluentinc/cp-kafka:7'])
  const old = [
    'apache/kafka:3.9.1',
    'a.example:5000/b/confluentinc/cp-server:7.9.0.arm64',
    'bitnami/kafka:3-debian-11@sha256:0a',
    'acme/bus:old',
  ]
  const others = [
    'apache/kafka-native:4.0.0',
    'a.example:3/apache/kafka',
    'confluentinc/cp-kafka:8.0.0',
    'apache/kafka@sha256:3',
    'acme/bus:1.0',
  ]
  t.same(
    [...old, ...others].filter((it) => imageOf(it, declared).isBeforeKafka4),
    old,
  )
  for (const name of ['notapache/kafka', 'confluentinc/cp-kafka-connect', 'kafka', 'constructor'])
    t.throws(() => imageOf(name, declared), new RegExp(`the image ${name}: `))
})

t.test('a tag of Kafka 4.4 or later selects that version', async (t) => {
  for (const [image, version] of Object.entries({
    'apache/kafka:4.4.0': '4.4',
    'apache/kafka-native:4.5.1': '4.4',
    'confluentinc/cp-kafka:8.4.0': '4.4',
    'quay.io/strimzi/kafka:1.3.0-kafka-4.4.0': '4.4',
    'apache/kafka:4.3.1': undefined,
    'confluentinc/cp-kafka:8.3.0': undefined,
    'apache/kafka:latest': undefined,
    'bitnami/kafka:4': undefined,
    'bitnami/kafka:3': '3.9',
  }))
    t.equal(imageOf(image, {}).kafkaVersion, version, image)
})

t.test('a tag names a release of Kafka', async (t) => {
  for (const [image, release] of Object.entries({
    'confluentinc/cp-kafka:5.4.3': '2.4',
    'confluentinc/cp-kafka:6.2.1': '2.8',
    'confluentinc/cp-kafka:8.1.0': '4.1',
    'confluentinc/cp-kafka:latest': undefined,
    'bitnami/kafka:3': '3.9',
    'quay.io/strimzi/kafka:0.45.0-kafka-3.8.1': '3.8',
  }))
    t.equal(imageOf(image, {}).kafkaRelease, release, image)
})

t.test('a real engine runs the other images as they are, unless they are declared', async (t) => {
  for (const name of [
    'redpandadata/redpanda',
    'strimzi/kafka',
    'zookeeper',
    'testcontainers/ryuk',
  ]) {
    t.equal(findReplaceableImage(name, {}), undefined)
    t.has(findReplaceableImage(name, declaredImages([`${name}=apache/kafka`])), {
      command: '/etc/kafka/docker/run',
    })
  }
})

t.test(
  'a declaration is advised only for an image that may be built from a known one',
  async (t) => {
    for (const name of [
      'postgres:16',
      'confluentinc/cp-kafka-connect',
      'ghcr.io/shopify/toxiproxy',
    ])
      t.throws(
        () => imageOf(name, {}),
        /under exec --docker \(with the jar: actorlog.docker=true\)$/,
      )
    t.throws(
      () => imageOf('acme/bus:1', {}),
      /--testcontainers-image acme\/bus=apache\/kafka .*actorlog.args\)$/,
    )
  },
)

t.test("the image of Java's start-up checks is refused with their switch", async (t) => {
  for (const name of ['alpine:3.5', 'alpine:3.14'])
    t.throws(() => imageOf(name, {}), /set checks.disable=true/)
})

t.test('only addresses that the tests could not reach are replaced', async (t) => {
  const reach = { bindings: [{ port: 9092, hostPort: 40_000 }], names: ['kafka'] }
  const plan = (told: string) =>
    planListeners(
      {
        listeners: 'OUT://:9092,IN://:9093,CONTROLLER://:9094',
        'advertised.listeners': `OUT://${told},IN://kafka:9093`,
      },
      reach,
    )
  const inner = { advertised: { host: 'localhost', port: 0 } }
  const published = { host: 'localhost', port: 40_000 }
  t.match(plan('127.0.0.1:40000'), [
    { advertised: { host: '127.0.0.1', port: 40_000 }, leadsElsewhere: false },
    inner,
  ])
  t.match(plan('kafka:9092'), [{ advertised: published, replaced: 'kafka:9092' }, inner])
  t.match(plan('localhost:9092'), [{ advertised: published, replaced: 'localhost:9092' }, inner])
  t.match(plan('localhost:8666'), [{ advertised: { port: 8666 }, leadsElsewhere: true }, inner])
  t.throws(() => plan('a:1,OTHER://a:2'), /OTHER, which is not in listeners/)
})
