// Node's Kafka module beside PostgreSQL. A third container reads by the broker's alias.
import { KafkaContainer } from '@testcontainers/kafka'
import { Kafka, logLevel } from 'kafkajs'
import { GenericContainer, Network, Wait } from 'testcontainers'

const READ =
  'kafka-console-consumer --bootstrap-server kafka:9092 --topic orders --partition 0 --offset 0 --max-messages 1'
const [image, mode] = process.argv.slice(2)

const network = await new Network().start()
const postgres = await new GenericContainer('postgres:15')
  .withNetwork(network)
  .withNetworkAliases('db')
  .withWaitStrategy(Wait.forLogMessage('ready to accept connections'))
  .start()
const container = new KafkaContainer(image).withNetwork(network).withNetworkAliases('kafka')
const kafka = await (mode === 'kraft' ? container.withKraft() : container).start()
const reader = await new GenericContainer('actorlog:latest')
  .withNetwork(network)
  .withCommand(['/bin/sleep', 'infinity'])
  // By default the start would wait for the image's health check, which needs a broker in this container.
  .withWaitStrategy(Wait.forSuccessfulCommand('true'))
  .start()

const brokers = [`${kafka.getHost()}:${kafka.getMappedPort(9093)}`]
const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer()
await producer.connect()
const [{ baseOffset }] = await producer.send({ topic: 'orders', messages: [{ value: 'paid' }] })
await producer.disconnect()
console.log('offset', baseOffset)
console.log('read', (await reader.exec(READ)).stdout.trim())
console.log(
  'selected',
  (await postgres.exec(['psql', '-h', 'db', '-Atc', 'select 6 * 7'])).stdout.trim(),
)
for (const each of [reader, kafka, postgres, network]) await each.stop()
