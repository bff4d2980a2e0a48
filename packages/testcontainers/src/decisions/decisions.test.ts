// The meaning of image names, and the addresses that listeners advertise.
import t from 'tap'
import { declaredImages, imageOf } from './images.ts'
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
