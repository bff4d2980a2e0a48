// Which Kafka containers `exec --docker` leaves alone, and what it tells the others.
import t from 'tap'
import { imageOf } from './images.ts'
import { brokerObstacle, containerObstacle, replacedRequest } from './replacement.ts'

const Image = 'apache/kafka:4.0.0'

t.test('an obstacle is named', async (t) => {
  for (const [fields, why] of [
    [{ Env: ['KAFKA_METRIC_REPORTERS=com.acme.Reporter'] }, 'plug-in com.acme.Reporter'],
    [{ Cmd: ['sh', '-c', 'cd /opt/kafka;bin/connect-distributed.sh x'] }, 'connect-distributed'],
    [{ Cmd: ['cub kafka-ready -b a:1 1 9 && cub sr-ready b 8081 9'] }, 'cub sr-ready'],
  ] as const)
    t.match(containerObstacle({ Image, ...fields }), new RegExp(why))
})

t.test("Kafka's own classes and cub kafka-ready are no obstacle", async (t) => {
  const Env = [
    'KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  ]
  t.equal(containerObstacle({ Image, Env, Cmd: 'cub kafka-ready -b a:1 1 9' }), undefined)
})

t.test('a tag of Kafka 4 selects no older version', async (t) => {
  const { Env } = replacedRequest({ Image }, imageOf(Image, {}), 'own:1', {})
  t.same(Env, ['ACTORLOG_REPLACED_RELEASE=4.0', `ACTORLOG_REPLACED_IMAGE=${Image}`])
})

t.test('a broker with ZooKeeper and no replication factor has no obstacle', async (t) => {
  for (const name of ['KAFKA_ZOOKEEPER_CONNECT', 'KAFKA_CFG_ZOOKEEPER_CONNECT'])
    t.equal(containerObstacle({ Image, Env: [`${name}=zookeeper:2181`] }), undefined)
  t.equal(brokerObstacle({}, new Map([['zookeeper.connect', 'zookeeper:2181']])), undefined)
})
